# SPDX-License-Identifier: MIT
# Builds for other word sizes and C libraries.
