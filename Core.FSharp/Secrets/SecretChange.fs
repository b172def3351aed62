// The versions of secrets, and the commands that change them. The core sees only encrypted bytes.
namespace Kv.Core.Secrets

open System
open System.Buffers
open System.Text
open Kv.Core.Mvcc

/// One encrypted value. It is not a row, so no read, watch or hash of the keys can contain it.
[<Sealed; AllowNullLiteral>]
type SecretVersion(id: Guid, dataKey: uint64, cipher: byte[]) =
    member _.Id = id
    /// The id of the key that has encrypted it; 0 if the cluster was restored without that key.
    member _.DataKey = dataKey
    member _.Cipher = cipher

[<RequireQualifiedAccess; NoComparison; ReferenceEquality>]
type SecretChange =
    /// New versions use this data key from here on. The first such command enables secrets.
    | UseKey of DataKey: uint64
    /// Stores one version for each key. A key gets its version with a later put of the reference.
    | Add of Keys: ReadOnlyMemory<byte>[] * Versions: SecretVersion[]
    /// Replaces the encrypted bytes of the versions that still exist.
    | Encrypt of Versions: SecretVersion[]
    /// Destroys the versions of the keys in an interval, except for the current ones.
    | Clear of Key: ReadOnlyMemory<byte> * RangeEnd: ReadOnlyMemory<byte>

    /// The data key that a member needs before it stores this command; 0 for none.
    member this.NeededKey: uint64 =
        match this with
        | UseKey dataKey -> dataKey
        | Add(_, versions)
        | Encrypt versions when versions.Length > 0 -> versions[0].DataKey
        | Add _
        | Encrypt _
        | Clear _ -> 0UL

/// The result of `SecretChange.Clear`.
[<Sealed; AllowNullLiteral>]
type ClearReply(revision: int64, keys: int, destroyed: int) =
    inherit Reply(revision)
    /// The number of keys in the interval that had versions.
    member _.Keys = keys
    member _.Destroyed = destroyed

/// The value of a key that is a secret: a prefix, and the id of its version in hexadecimal digits.
[<AbstractClass; Sealed>]
type SecretReference private () =
    [<Literal>]
    static let Prefix = "kv-secret:"

    [<Literal>]
    static let Length = 42

    static let prefix = Encoding.ASCII.GetBytes Prefix
    static let digits = SearchValues.Create(ReadOnlySpan "0123456789abcdef"B)

    static member Of(id: Guid) : byte[] =
        Encoding.ASCII.GetBytes(Prefix + id.ToString "N")

    /// Empty if the value is not a reference.
    static member IdIn(value: ReadOnlySpan<byte>) : Guid =
        if
            value.Length = Length
            && value.StartsWith(ReadOnlySpan prefix)
            && not (value.Slice(prefix.Length).ContainsAnyExcept digits)
        then
            Guid.Parse(value.Slice prefix.Length)
        else
            Guid.Empty

    /// Empty if the row is null, or not a secret. A value as short as a reference is never in a file.
    static member IdIn(row: Row) : Guid =
        if isNull row || row.ValueLength <> Length then
            Guid.Empty
        else
            SecretReference.IdIn row.ValueInMemory.Span
