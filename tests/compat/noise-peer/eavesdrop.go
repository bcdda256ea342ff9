// SPDX-License-Identifier: MIT

package main

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/flynn/noise"
)

// A record is a datagram, or all that one side has sent on a stream.
type record struct {
	protocol, from, to string
	data               []byte
}

func readRecords() (records []record) {
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<24)
	for lines.Scan() {
		fields := strings.Fields(lines.Text())
		records = append(records, record{fields[0], fields[1], fields[2], must(hex.DecodeString(fields[3]))})
	}
	return records
}

// A guess pairs a recorded public key with what might be its private key.
type guess struct {
	noise.DHFunc
	pair noise.DHKey
}

func (g guess) GenerateKeypair(io.Reader) (noise.DHKey, error) {
	return g.pair, nil
}

type eavesdropper struct {
	keys     subkeys
	privates [][]byte
	dataKeys [][]byte // to try on each DATA packet
}

// Prints what was decrypted, and its kind.
func report(kind string, plain []byte) {
	fmt.Printf("%s %x\n", kind, plain)
}

// The cluster key opens the first message. The second needs a private key.
func (e *eavesdropper) openHandshake(prologue, first, second []byte) *initiator {
	payload, _, _, err := handshake(noise.DH25519, e.keys[5], prologue, nil, false).ReadMessage(nil, first)
	if err != nil {
		return nil
	}
	report("first", payload)
	for _, private := range e.privates {
		dh := guess{noise.DH25519, noise.DHKey{Private: private, Public: first[:32]}}
		side := newInitiator(dh, e.keys[5], prologue, nil)
		write(side.state, payload)
		if payload, err := side.finish(second); err == nil {
			report("second", payload)
			return side
		}
	}
	return nil
}

func (e *eavesdropper) openExchange(request, reply record) {
	switch {
	case request.data[0] == typeInit && reply.data[0] == typeResponse &&
		bytes.Equal(request.data[3:6], reply.data[1:4]):
		prologue := e.keys.datagramPrologue(request.data[3:6])
		if side := e.openHandshake(prologue, request.data[8:64], reply.data[5:64]); side != nil {
			e.dataKeys = append(e.dataKeys, side.splitKeys()...)
		}
	case request.data[0] == typeHello && reply.data[0] == typeAnswer && len(reply.data) > 57:
		if side := e.openHandshake(e.keys.streamPrologue(), request.data[4:52], reply.data[3:55]); side != nil {
			chunk := reply.data[57:][:le.Uint16(reply.data[55:])+16]
			report("chunk", must(side.receive.Decrypt(nil, nil, chunk)))
		}
	}
}

// All that the cluster key gives is tried as a private key, and as the key of a session.
func eavesdrop(keys subkeys, private []byte) {
	known := [][]byte{keys[2], keys[3], keys[4], keys[5], make([]byte, 32)}
	e := &eavesdropper{keys: keys, privates: known, dataKeys: known}
	if len(private) > 0 {
		e.privates = append([][]byte{private}, known...)
	}
	records := readRecords()
	for _, request := range records {
		for _, reply := range records {
			if reply.protocol == request.protocol && reply.from == request.to && reply.to == request.from {
				e.openExchange(request, reply)
			}
		}
	}
	for _, packet := range records {
		if kind := packet.data[0]; packet.protocol != "udp" || (kind != typeData && kind != typeData+1) {
			continue
		}
		for _, key := range e.dataKeys {
			if plain, err := openDatagram(key, packet.data); err == nil {
				report("data", plain)
			}
		}
	}
}
