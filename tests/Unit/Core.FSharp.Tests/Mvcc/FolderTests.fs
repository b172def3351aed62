// Compares folder listings with folders computed from a range of all keys.
module Kv.Core.Tests.Mvcc.FolderTests

open System
open Xunit
open Kv.Core.Mvcc
open Kv.Core.Tests.Reference

/// All pages of a folder, as text: a key, or a folder with its number of keys.
let private listed (store: TestStore) (request: FolderRequest) : string list =
    let rec pages (key: ReadOnlyMemory<byte>) = [
        let next =
            FolderRequest(
                key,
                request.RangeEnd,
                PrefixLength = request.PrefixLength,
                Separator = request.Separator,
                Revision = request.Revision,
                Limit = request.Limit
            )

        let struct (error, reply) = store.State.Folder next
        Assert.Equal(StoreError.None, error)
        Assert.True(reply.Items.Length <= request.Limit)

        for item in reply.Items do
            if isNull item.Row then
                $"%s{Text.ofBytes item.Folder} %d{item.Count}"
            else
                Text.ofBytes item.Row.Key

        if not reply.Next.IsEmpty then
            Assert.Equal(request.Limit, reply.Items.Length)
            yield! pages reply.Next
    ]

    pages request.Key

/// The expected listing, computed from all keys of the interval.
let private expected (store: TestStore) (request: FolderRequest) : string list =
    let separator = Text.ofBytes request.Separator

    let folderOf (key: string) =
        match key.IndexOf(separator, request.PrefixLength, StringComparison.Ordinal) with
        | _ when separator = "" -> ""
        | -1 -> ""
        | found -> key.Substring(0, found + separator.Length)

    store.Keys(RangeRequest(request.Key, request.RangeEnd, Revision = request.Revision))
    |> List.groupBy (fun key ->
        let folder = folderOf key
        folder, (if folder = "" then key else ""))
    |> List.map (fun ((folder, key), keys) ->
        if folder = "" then key
        elif request.Revision > 0L then $"%s{folder} -1"
        else $"%s{folder} %d{keys.Length}")

[<Theory>]
[<InlineData("\000", "\000", 0, "/")>]
[<InlineData("a/", "a0", 2, "/")>]
[<InlineData("a/", "a/b/", 2, "/")>]
[<InlineData("a/b/", "a/b0", 4, "/")>]
[<InlineData("\000", "\000", 0, "")>]
[<InlineData("\000", "\000", 0, "//")>]
[<InlineData("\000", "\000", 0, "\255")>]
let ``a folder has the keys and folders that its range has``
    (key: string)
    (rangeEnd: string)
    (prefixLength: int)
    (separator: string)
    =
    let random = Random 5
    let store = TestStore()
    let parts = [| "a"; "b"; "/"; "/"; "\255" |]

    for _ in 1..400 do
        let name =
            String.Join(
                "",
                Array.init (1 + random.Next 7) (fun _ -> parts[random.Next parts.Length])
            )

        if random.Next 4 = 0 then
            store.Delete(name, "") |> ignore
        else
            store.Put(name, "") |> ignore

    for revision in [ 0L; 2L; store.State.Revision / 2L ] do
        for limit in [ 1; 3; 1000 ] do
            let request =
                FolderRequest(
                    Text.bytes key,
                    Text.bytes rangeEnd,
                    PrefixLength = prefixLength,
                    Separator = Text.bytes separator,
                    Revision = revision,
                    Limit = limit
                )

            Assert.Equal<string list>(expected store request, listed store request)

[<Fact>]
let ``a revision that is compacted or to come is an error`` () =
    let store = TestStore()

    for i in 1..5 do
        store.Put("a", string i) |> ignore

    store.Compact 4L

    let errorAt revision =
        let struct (error, _) =
            store.State.Folder(
                FolderRequest(Text.bytes "\000", Text.bytes "\000", Revision = revision)
            )

        error

    Assert.Equal(StoreError.Compacted, errorAt 3L)
    Assert.Equal(StoreError.None, errorAt 4L)
    Assert.Equal(StoreError.FutureRevision, errorAt 7L)
