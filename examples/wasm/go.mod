module github.com/sluice-dev/sluice/examples/wasm

go 1.26.0
