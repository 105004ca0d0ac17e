// Posts a file to each URL, for uploads.py: 1|2 length|chunks|expect CERTIFICATE FILE URL...
package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	version, framing, body := os.Args[1], os.Args[2], must(os.ReadFile(os.Args[4]))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(os.Args[3])))
	var protocols http.Protocols
	protocols.SetHTTP1(version == "1")
	protocols.SetHTTP2(version == "2")
	protocols.SetUnencryptedHTTP2(version == "2")
	client := http.Client{Transport: &http.Transport{
		Protocols: &protocols, TLSClientConfig: &tls.Config{RootCAs: roots}, ExpectContinueTimeout: time.Hour}}
	for _, url := range os.Args[5:] {
		request := must(http.NewRequest("POST", url, bytes.NewReader(body)))
		switch framing {
		case "chunks":
			request.ContentLength = -1
		case "expect":
			request.Header.Set("Expect", "100-continue")
		}
		answer := must(client.Do(request))
		fmt.Printf("%s|%d|%d\n", must(io.ReadAll(answer.Body)), answer.StatusCode, answer.ProtoMajor)
		answer.Body.Close()
	}
}
