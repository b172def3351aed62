module Kv.Core.Tests.Foundation.Crc32CTests

open System
open Xunit
open Kv.Core

[<Fact>]
let ``a checksum extended by another checksum is that of all bytes`` () =
    let random = Random 1

    for length in [ 0; 1; 7; 8; 255; 1_024; 8_000; 70_001 ] do
        let bytes = Array.zeroCreate<byte>(length + 13)
        random.NextBytes bytes
        let first = Crc32C.Append(0u, ReadOnlySpan<byte>(bytes, 0, 13))
        let second = Crc32C.Append(0u, ReadOnlySpan<byte>(bytes, 13, length))

        Assert.Equal(
            Crc32C.Append(0u, ReadOnlySpan<byte> bytes),
            Crc32C.Combine(first, second, length)
        )

[<Fact>]
let ``a long input has the same checksum as its bytes one by one`` () =
    let bytes = Array.zeroCreate<byte> 3_000
    Random(1).NextBytes bytes
    let mutable expected = 7u

    for length in 1 .. bytes.Length do
        expected <- Crc32C.Append(expected, ReadOnlySpan<byte>(bytes, length - 1, 1))
        Assert.Equal(expected, Crc32C.Append(7u, ReadOnlySpan<byte>(bytes, 0, length)))
