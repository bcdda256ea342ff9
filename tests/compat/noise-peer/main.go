// SPDX-License-Identifier: MIT

// The encryption of docs/protocol.md §15, written from that page on flynn/noise.
//
//	noise-peer vectors COUNT                 prints handshakes for tests/system/noise-vectors
//	noise-peer ping KEYS ADDRESS PRIVATE     pings a daemon, and prints its response
//	noise-peer stream KEYS ADDRESS PRIVATE   prints the number of the key, and the daemon's header
//	noise-peer eavesdrop KEYS [PRIVATE]      decrypts what it can of `stranger print`
//
// KEYS is the subkeys 1 to 6 of a cluster key, separated by commas. PRIVATE is the
// initiator's ephemeral key. All bytes are in hexadecimal.
package main

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/dchest/siphash"
	"github.com/flynn/noise"
	"golang.org/x/crypto/chacha20poly1305"
)

const (
	typeInit     = 0x85
	typeResponse = 0x86
	typeData     = 0x89
	typeHello    = 0x8b
	typeAnswer   = 0x8c
)

var le = binary.LittleEndian

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func join(parts ...[]byte) []byte {
	return bytes.Join(parts, nil)
}

// subkeys[0] is unused.
type subkeys [7][]byte

func parseKeys(text string) (keys subkeys) {
	for i, part := range strings.Split(text, ",") {
		keys[i+1] = must(hex.DecodeString(part))
	}
	return keys
}

func (keys subkeys) name() []byte {
	return le.AppendUint64(nil, binary.BigEndian.Uint64(keys[1]))
}

func (keys subkeys) datagramPrologue(index []byte) []byte {
	return join([]byte("rumord datagrams"), keys.name(), index)
}

func (keys subkeys) streamPrologue() []byte {
	return join([]byte("rumord stream"), keys.name())
}

func (keys subkeys) sign(packet []byte) []byte {
	mac := siphash.New(keys[6])
	mac.Write(packet)
	return mac.Sum(packet)
}

func handshake(dh noise.DHFunc, psk, prologue, private []byte, isInitiator bool) *noise.HandshakeState {
	return must(noise.NewHandshakeState(noise.Config{
		CipherSuite:  noise.NewCipherSuite(dh, noise.CipherChaChaPoly, noise.HashBLAKE2b),
		Pattern:      noise.HandshakeNN,
		Random:       bytes.NewReader(private),
		Initiator:    isInitiator,
		Prologue:     prologue,
		PresharedKey: psk,
	}))
}

func write(state *noise.HandshakeState, payload []byte) []byte {
	message, _, _, err := state.WriteMessage(nil, payload)
	return must(message, err)
}

// flynn/noise does not return the keys of Split(), so this cipher notes them.
type keyNoter struct {
	noise.CipherFunc
	keys [][]byte
}

func (noter *keyNoter) Cipher(key [32]byte) noise.Cipher {
	noter.keys = append(noter.keys, key[:])
	return noter.CipherFunc.Cipher(key)
}

// An initiator is one side of a handshake, and then of its session or stream.
type initiator struct {
	state         *noise.HandshakeState
	noter         *keyNoter
	send, receive *noise.CipherState
}

func newInitiator(dh noise.DHFunc, psk, prologue, private []byte) *initiator {
	noter := &keyNoter{CipherFunc: noise.CipherChaChaPoly}
	return &initiator{noter: noter, state: must(noise.NewHandshakeState(noise.Config{
		CipherSuite:  noise.NewCipherSuite(dh, noter, noise.HashBLAKE2b),
		Pattern:      noise.HandshakeNN,
		Random:       bytes.NewReader(private),
		Initiator:    true,
		Prologue:     prologue,
		PresharedKey: psk,
	}))}
}

func (side *initiator) finish(message []byte) (payload []byte, err error) {
	payload, side.send, side.receive, err = side.state.ReadMessage(nil, message)
	return payload, err
}

// The key for sending, and that for receiving.
func (side *initiator) splitKeys() [][]byte {
	return side.noter.keys[len(side.noter.keys)-2:]
}

func datagramNonce(number uint64, salt []byte) []byte {
	return join(le.AppendUint64(nil, number), salt, make([]byte, 12))
}

func openDatagram(key, packet []byte) ([]byte, error) {
	number, size := binary.Uvarint(packet[4:])
	end := 4 + size + 4
	nonce := datagramNonce(number, packet[end-4:end])
	return must(chacha20poly1305.NewX(key)).Open(nil, nonce, packet[end:], packet[:end])
}

func randomBytes(count int) []byte {
	data := make([]byte, count)
	rand.Read(data)
	return data
}

func printVectors(count int) {
	rand.Seed(1)
	for i := 0; i < count; i++ {
		prologue, psk := randomBytes(i%300), randomBytes(32)
		privates := [][]byte{randomBytes(32), randomBytes(32)}
		first := newInitiator(noise.DH25519, psk, prologue, privates[0])
		second := handshake(noise.DH25519, psk, prologue, privates[1], false)
		payloads := [][]byte{randomBytes(rand.Intn(3) * i), randomBytes(rand.Intn(3) * i)}
		opening := write(first.state, payloads[0])
		_, _, _, err := second.ReadMessage(nil, opening)
		must(0, err)
		reply, _, back, err := second.WriteMessage(nil, payloads[1])
		must(first.finish(must(reply, err)))
		fields := [][]byte{prologue, psk, privates[0], privates[1], payloads[0], opening, payloads[1], reply}
		// More than 256 messages in a direction show the byte order of the nonce.
		for j := 0; j < 4 || (i == 0 && j < 600); j++ {
			plain := randomBytes(rand.Intn(100))
			sender := []*noise.CipherState{first.send, back}[j%2]
			fields = append(fields, plain, must(sender.Encrypt(nil, nil, plain)))
		}
		for _, field := range fields {
			fmt.Printf("%x,", field)
		}
		fmt.Println()
	}
}

func dial(network, address string) net.Conn {
	connection := must(net.Dial(network, address))
	must(0, connection.SetDeadline(time.Now().Add(10*time.Second)))
	return connection
}

func ping(keys subkeys, address string, private []byte) {
	connection := dial("udp", address)
	index, start := []byte{1, 2, 3}, []byte("an ID 42")
	side := newInitiator(noise.DH25519, keys[5], keys.datagramPrologue(index), private)
	must(connection.Write(keys.sign(join([]byte{typeInit}, keys.name()[:2], index, []byte{7, 0},
		write(side.state, start)))))

	buffer := make([]byte, 2000)
	response := buffer[:must(connection.Read(buffer))]
	content := join(response[:len(response)-8])
	if !bytes.HasPrefix(response, []byte{typeResponse, 1, 2, 3, 7}) || !bytes.Equal(keys.sign(content), response) {
		log.Fatalf("unexpected response %x", response)
	}
	theirIndex := must(side.finish(content[5:]))[8:]

	// The golden PING, as packet 1 with a salt of zeros.
	body := must(hex.DecodeString("01132a0000002eabcc18ab4ffa5509d1db8bcea201"))
	head := join([]byte{typeData}, theirIndex, []byte{1, 0, 0, 0, 0})
	cipher := must(chacha20poly1305.NewX(side.splitKeys()[0]))
	must(connection.Write(join(head, cipher.Seal(nil, datagramNonce(1, head[5:]), body, head))))
	reply := buffer[:must(connection.Read(buffer))]
	fmt.Printf("%x\n", must(openDatagram(side.splitKeys()[1], reply)))
}

func readFull(reader io.Reader, size int) []byte {
	data := make([]byte, size)
	must(io.ReadFull(reader, data))
	return data
}

func stream(keys subkeys, address string, private []byte) {
	connection := dial("tcp", address)
	side := newInitiator(noise.DH25519, keys[5], keys.streamPrologue(), private)
	must(connection.Write(join([]byte{typeHello, 1}, keys.name()[:2], write(side.state, nil))))
	answer := readFull(connection, 55)
	if answer[0] != typeAnswer {
		log.Fatalf("unexpected answer %x", answer)
	}
	number := le.Uint32(must(side.finish(answer[3:])))
	// An empty chunk, and a header with feature level 4.
	for _, plain := range [][]byte{nil, must(hex.DecodeString("020400dc6eb5379b120e0102030405060708"))} {
		length := le.AppendUint16(nil, uint16(len(plain)))
		must(connection.Write(must(side.send.Encrypt(length, nil, plain))))
	}
	length := int(le.Uint16(readFull(connection, 2)))
	fmt.Printf("%d %x\n", number, must(side.receive.Decrypt(nil, nil, readFull(connection, length+16))))
}

func main() {
	arguments := append(os.Args, "", "", "", "")
	switch arguments[1] {
	case "vectors":
		printVectors(must(strconv.Atoi(arguments[2])))
	case "ping":
		ping(parseKeys(arguments[2]), arguments[3], must(hex.DecodeString(arguments[4])))
	case "stream":
		stream(parseKeys(arguments[2]), arguments[3], must(hex.DecodeString(arguments[4])))
	case "eavesdrop":
		eavesdrop(parseKeys(arguments[2]), must(hex.DecodeString(arguments[3])))
	default:
		log.Fatal("usage: noise-peer vectors|ping|stream|eavesdrop ARGUMENT...")
	}
}
