// The versions of secrets, and the commands that change them. The core sees only encrypted bytes.
namespace Kv.Core.Secrets

open System
open System.Buffers
open System.Text
open Kv.Core.Mvcc

/// One encrypted value. It is not a row, so no read, watch or hash of the keys can contain it.
[<Sealed; AllowNullLiteral>]
type SecretVersion(id: Guid, dataKey: uint64, cipher: byte[], facts: SecretFacts) =
    static let unknown = SecretFacts.Unknown
    new(id: Guid, dataKey: uint64, cipher: byte[]) = SecretVersion(id, dataKey, cipher, unknown)
    member _.Id = id
    /// The id of the key that has encrypted it; 0 if the cluster was restored without that key.
    member _.DataKey = dataKey
    member _.Cipher = cipher
    member _.Facts = facts

    member _.With(others: SecretFacts) =
        SecretVersion(id, dataKey, cipher, others)

[<RequireQualifiedAccess; NoComparison; ReferenceEquality>]
type SecretChange =
    /// New versions use this data key from here on. The first such command enables secrets.
    | UseKey of DataKey: uint64
    /// Stores one version for each key. A key gets its version with a later put of the reference.
    /// Versions with facts need `ReleaseRules.FirstRecorded`.
    | Add of Keys: ReadOnlyMemory<byte>[] * Versions: SecretVersion[]
    /// Replaces the encrypted bytes of the versions that still exist.
    | Encrypt of Versions: SecretVersion[]
    /// Takes the earlier versions from the keys in an interval, although other keys may keep them. Only the
    /// logs of Kv 0.8.0 contain it.
    | Clear of Key: ReadOnlyMemory<byte> * RangeEnd: ReadOnlyMemory<byte>
    /// Destroys the earlier versions of the keys in an interval, or fails. Needs
    /// `ReleaseRules.FirstRecorded`.
    | Destroy of Key: ReadOnlyMemory<byte> * RangeEnd: ReadOnlyMemory<byte>
    /// Adds a reader to the versions that still exist. Needs `ReleaseRules.FirstRecorded`.
    | NoteReader of Reader: SecretReader * Ids: Guid[]

    /// The data key that a member needs before it stores this command; 0 for none.
    member this.NeededKey: uint64 =
        match this with
        | UseKey dataKey -> dataKey
        | Add(_, versions)
        | Encrypt versions when versions.Length > 0 -> versions[0].DataKey
        | Add _
        | Encrypt _
        | Clear _
        | Destroy _
        | NoteReader _ -> 0UL

/// Why earlier versions cannot be destroyed.
[<RequireQualifiedAccess; NoComparison; NoEquality>]
type ClearObstacle =
    /// One of them is the current value of this other key, which is empty if the caller may not read it.
    | InUse of Key: ReadOnlyMemory<byte>
    /// One of them is in the history of a key that the caller may not write.
    | Shared
    /// This key had a plain value before its secret. A compaction at this revision deletes that value.
    | PlainValue of Key: ReadOnlyMemory<byte> * Revision: int64

/// The result of `SecretChange.Destroy`.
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
