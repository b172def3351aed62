// CRC-32C (Castagnoli), eight bytes per instruction if the processor supports it. For the record sizes used
// here, it detects every error burst of up to 32 bits and every change of up to three bits.
namespace Kv.Core

open System
open System.Buffers.Binary
open System.Numerics
open System.Runtime.InteropServices
open System.Runtime.Intrinsics
open System.Runtime.Intrinsics.X86

/// Arithmetic with polynomials over GF(2), modulo that of CRC-32C. The highest bit is the coefficient of x^0.
[<RequireQualifiedAccess>]
module private Polynomial =
    [<Literal>]
    let private Modulus = 0x82F63B78u

    let private multiplyByBits (a: uint32) (b: uint32) : uint32 =
        let mutable left = a
        let mutable shifted = b
        let mutable product = 0u

        while left <> 0u do
            if left &&& 0x80000000u <> 0u then
                product <- product ^^^ shifted

            left <- left <<< 1

            shifted <-
                if shifted &&& 1u = 0u then
                    shifted >>> 1
                else
                    (shifted >>> 1) ^^^ Modulus

        product

    let multiply (a: uint32) (b: uint32) : uint32 =
        if Pclmulqdq.IsSupported then
            let left = Vector128.CreateScalar(uint64 a)
            let right = Vector128.CreateScalar(uint64 b)

            let product =
                Vector128.ToScalar(Pclmulqdq.CarrylessMultiply(left, right, 0uy)) <<< 1
            // The lower half has the coefficients from x^32 on, which the CRC instruction reduces.
            BitOperations.Crc32C(0u, uint32 product) ^^^ uint32 (product >>> 32)
        else
            multiplyByBits a b

    /// x to the power of 8, 16, 32, and so on.
    let private powers: uint32[] =
        let squares = Array.zeroCreate<uint32> 31
        squares[0] <- 0x80000000u >>> 8

        for i in 1 .. squares.Length - 1 do
            squares[i] <- multiplyByBits squares[i - 1] squares[i - 1]

        squares

    /// x to the power of the number of bits in this many bytes.
    let ofBytes (count: int) : uint32 =
        let mutable rest = count
        let mutable i = 0
        let mutable product = 0x80000000u

        while rest > 0 do
            if rest &&& 1 = 1 then
                product <- multiply powers[i] product

            rest <- rest >>> 1
            i <- i + 1

        product

/// The checksum of all files, which etcd also uses to compare members.
[<AbstractClass; Sealed>]
type Crc32C private () =
    /// Extends the checksum `crc` (0: no previous bytes).
    static member Append(crc: uint32, bytes: ReadOnlySpan<byte>) : uint32 =
        let mutable register = ~~~crc
        let mutable at = 0

        // A start reads the whole log with precompiled code, in which the portable loop makes three calls per word.
        if Sse42.X64.IsSupported then
            let words = MemoryMarshal.Cast<byte, uint64> bytes

            let third =
                if Pclmulqdq.IsSupported && words.Length >= 96 then
                    words.Length / 3
                else
                    0

            // An instruction takes three cycles, in which the processor can start two independent ones.
            if third > 0 then
                let mutable first = uint64 register
                let mutable middle = 0UL
                let mutable last = 0UL

                for i in 0 .. third - 1 do
                    first <- Sse42.X64.Crc32(first, words[i])
                    middle <- Sse42.X64.Crc32(middle, words[third + i])
                    last <- Sse42.X64.Crc32(last, words[2 * third + i])

                let shift = Polynomial.ofBytes (8 * third)
                register <- Polynomial.multiply shift (uint32 first) ^^^ uint32 middle
                register <- Polynomial.multiply shift register ^^^ uint32 last

            for i in 3 * third .. words.Length - 1 do
                register <- uint32 (Sse42.X64.Crc32(uint64 register, words[i]))

            at <- 8 * words.Length

        while bytes.Length - at >= 8 do
            let word = BinaryPrimitives.ReadUInt64LittleEndian(bytes.Slice at)
            register <- BitOperations.Crc32C(register, word)
            at <- at + 8

        while at < bytes.Length do
            register <- BitOperations.Crc32C(register, bytes[at])
            at <- at + 1

        ~~~register

    /// Extends the checksum by eight bytes: the value in little-endian order.
    static member Append(crc: uint32, value: uint64) : uint32 =
        ~~~(BitOperations.Crc32C(~~~crc, value))

    /// Extends the checksum `crc` by bytes of which only the checksum and the length are known.
    static member Combine(crc: uint32, next: uint32, nextLength: int) : uint32 =
        Polynomial.multiply (Polynomial.ofBytes nextLength) crc ^^^ next
