/* SPDX-License-Identifier: MIT */
/*
 * The functions of glibc that Debian's static libraries call and musl does not have.
 * Only the musl build of the tests links this file; on Alpine the libraries are built
 * for musl. The functions of _FORTIFY_SOURCE do their work without the check.
 */
#include <limits.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#define SYMBOL(name) __asm__(#name) __attribute__((visibility("hidden")))

void *copy(void *to, const void *from, size_t len) SYMBOL(__memcpy_chk);
char *copy_string(char *to, const char *from, size_t len) SYMBOL(__strncpy_chk);
void wipe(void *data, size_t len) SYMBOL(__explicit_bzero_chk);
long word_of_fd(long fd) SYMBOL(__fdelt_chk);
void jump(jmp_buf to, int value) SYMBOL(__longjmp_chk);
void push_cleanup(void) SYMBOL(__pthread_register_cancel);
void pop_cleanup(void) SYMBOL(__pthread_unregister_cancel);
void fill_random(void *data, size_t len) SYMBOL(arc4random_buf);
uint32_t next_random(void) SYMBOL(arc4random);
int print_list(FILE *file, int flag, const char *format, va_list list)
	SYMBOL(__vfprintf_chk);
int print(FILE *file, int flag, const char *format, ...) SYMBOL(__fprintf_chk);
int print_out(int flag, const char *format, ...) SYMBOL(__printf_chk);
int format_list(char *text, size_t len, int flag, size_t size, const char *format,
	va_list list) SYMBOL(__vsnprintf_chk);
int format_bounded(char *text, size_t len, int flag, size_t size, const char *format,
	...) SYMBOL(__snprintf_chk);
int format_all(char *text, int flag, size_t size, const char *format, ...)
	SYMBOL(__sprintf_chk);

void *
copy(void *to, const void *from, size_t len)
{
	return memcpy(to, from, len);
}

char *
copy_string(char *to, const char *from, size_t len)
{
	size_t copied = strnlen(from, len);

	memset(to + copied, 0, len - copied);
	return memcpy(to, from, copied);
}

void
wipe(void *data, size_t len)
{
	explicit_bzero(data, len);
}

long
word_of_fd(long fd)
{
	return fd / (long)(8 * sizeof(long));
}

void
jump(jmp_buf to, int value)
{
	longjmp(to, value);
}

/* No test cancels a thread. */
void
push_cleanup(void)
{
}

void
pop_cleanup(void)
{
}

void
fill_random(void *data, size_t len)
{
	if (getrandom(data, len, 0) != (ssize_t)len)
		abort();
}

uint32_t
next_random(void)
{
	uint32_t number;

	fill_random(&number, sizeof(number));
	return number;
}

int
print_list(FILE *file, int flag, const char *format, va_list list)
{
	(void)flag;
	return vfprintf(file, format, list);
}

int
print(FILE *file, int flag, const char *format, ...)
{
	va_list list;
	int len;

	va_start(list, format);
	len = print_list(file, flag, format, list);
	va_end(list);
	return len;
}

int
print_out(int flag, const char *format, ...)
{
	va_list list;
	int len;

	va_start(list, format);
	len = print_list(stdout, flag, format, list);
	va_end(list);
	return len;
}

int
format_list(
	char *text, size_t len, int flag, size_t size, const char *format, va_list list)
{
	(void)flag;
	if (len > size)
		abort();
	return vsnprintf(text, len, format, list);
}

int
format_bounded(char *text, size_t len, int flag, size_t size, const char *format, ...)
{
	va_list list;
	int written;

	va_start(list, format);
	written = format_list(text, len, flag, size, format, list);
	va_end(list);
	return written;
}

int
format_all(char *text, int flag, size_t size, const char *format, ...)
{
	va_list list;
	int written;

	(void)flag;
	va_start(list, format);
	written = vsnprintf(text, size < INT_MAX ? size : INT_MAX, format, list);
	va_end(list);
	return written;
}
