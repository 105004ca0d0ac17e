package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const framePrefix = 5

func read(name string) []byte {
	return must(os.ReadFile(filepath.Join(os.Getenv("SLUICE_MESH_DIR"), name)))
}

func currentFiles(*tls.ClientHelloInfo) (*tls.Config, error) {
	bundle := x509.NewCertPool()
	bundle.AppendCertsFromPEM(read("ca.pem"))
	return &tls.Config{Certificates: []tls.Certificate{must(tls.X509KeyPair(read("cert.pem"), read("key.pem")))},
		ClientCAs: bundle, ClientAuth: tls.RequireAndVerifyClientCert, NextProtos: []string{"h2", "http/1.1"}}, nil
}

func handle(out http.ResponseWriter, call *http.Request) {
	caller := call.TLS.PeerCertificates[0].URIs[0].String()
	body, err := io.ReadAll(call.Body)
	switch {
	case err != nil:
		out.WriteHeader(http.StatusBadRequest)
	case !slices.Contains(strings.Fields(string(read("callers"))), caller):
		out.WriteHeader(http.StatusForbidden)
	case strings.HasPrefix(call.Header.Get("Content-Type"), "application/grpc"):
		reply := answer(string(body[framePrefix:]), caller)
		out.Header().Set("Content-Type", "application/grpc")
		out.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
		out.Write(append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(reply))), reply...))
	default:
		io.WriteString(out, answer(string(body), caller))
	}
}

// serveFiles answers HTTP/1.1, HTTP/2 and gRPC, so every client can call it. It returns the function that stops the server.
func serveFiles(listener net.Listener) func() {
	server := http.Server{Handler: http.HandlerFunc(handle), TLSConfig: &tls.Config{GetConfigForClient: currentFiles}}
	go server.ServeTLS(listener, "", "")
	return func() { server.Shutdown(context.Background()) }
}
