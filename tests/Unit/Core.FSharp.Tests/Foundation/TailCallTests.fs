// .NET 10 corrupts memory in tail calls that pass a span on the stack, so the core must not contain any.
module Kv.Core.Tests.Foundation.TailCallTests

open System.Reflection
open Xunit
open Kv.Core.Apply

/// The prefix `tail.` and the instructions that can follow it.
let private isTailCall (code: byte[]) (at: int) =
    code[at] = 0xFEuy
    && code[at + 1] = 0x14uy
    && (code[at + 2] = 0x28uy || code[at + 2] = 0x29uy || code[at + 2] = 0x6Fuy)

[<Fact>]
let ``the core has no explicit tail calls`` () =
    let members =
        BindingFlags.DeclaredOnly
        ||| BindingFlags.Static
        ||| BindingFlags.Instance
        ||| BindingFlags.Public
        ||| BindingFlags.NonPublic

    let withTailCalls = [
        for owner in typeof<StoreState>.Assembly.GetTypes() do
            for method in owner.GetMethods members do
                let body = method.GetMethodBody()
                let code = if isNull body then [||] else body.GetILAsByteArray()

                if Seq.exists (isTailCall code) (seq { 0 .. code.Length - 3 }) then
                    $"{owner.Name}.{method.Name}"
    ]

    Assert.Empty withTailCalls
