// Applies writes to a working copy of the v2 tree, with one editor per batch of entries. A write either
// succeeds completely and gets the next store index, or returns an error and changes nothing.
namespace Kv.Core.V2

open System
open System.Collections.Generic
open System.Globalization
open System.Text
open Kv.Core

/// The existing nodes on a path, starting at the root.
[<Struct; NoEquality; NoComparison>]
type private V2Lookup =
    val Names: byte[][]
    /// The root and the existing nodes below it.
    val Nodes: V2Node[]
    /// Number of entries set in `Nodes`.
    val Depth: int

    new(names, nodes, depth) =
        {
            Names = names
            Nodes = nodes
            Depth = depth
        }

    member this.IsFound = this.Depth = this.Names.Length + 1
    /// The last existing node.
    member this.Last = this.Nodes[this.Depth - 1]

/// A working copy of the v2 store. Use it for one batch, on one thread.
[<Sealed; AllowNullLiteral>]
type internal V2Editor(start: V2State, token: EditToken) =
    /// Earlier expiry times are invalid values that some clients send. They mean "never". etcd also uses
    /// 2000-01-01.
    [<Literal>]
    let EndMinNs = 946_684_800_000_000_000L

    let none = Array.Empty<V2Change>()
    let rootPath = ReadOnlyMemory<byte>("/"B)
    let counts = Array.copy start.Counts
    let mutable root = start.Root
    let mutable index = start.Index
    let mutable endings = start.Endings
    let mutable events = start.Events
    let mutable bytes = start.Bytes
    let mutable historyBytes = start.HistoryBytes

    let refused (code: V2Code) (cause: byte[]) : struct (V2Error * V2Change) =
        struct (V2Error(code, ReadOnlyMemory<byte> cause, index), null)

    let rootIsReadOnly () : struct (V2Error * V2Change) =
        struct (V2Error(V2Code.RootReadOnly, rootPath, index), null)

    let find (path: byte[]) : V2Lookup =
        let names = V2Path.Names path
        let nodes = Array.zeroCreate<V2Node>(names.Length + 1)
        nodes[0] <- root
        let mutable depth = 1
        let mutable child = root

        while depth <= names.Length && not (isNull child) do
            child <- nodes[depth - 1].Child names[depth - 1]

            if not (isNull child) then
                nodes[depth] <- child
                depth <- depth + 1

        V2Lookup(names, nodes, depth)

    /// The error for a path without a node.
    let notFound (found: V2Lookup) : struct (V2Error * V2Change) =
        if found.Last.IsDirectory then
            refused V2Code.KeyNotFound (V2Path.OfNames(found.Names, found.Depth))
        else
            refused V2Code.NotDirectory (V2Path.OfNames(found.Names, found.Depth - 1))

    /// Stores `leaf` at the end of a path whose directories all exist; null removes the node.
    let replace (found: V2Lookup) (leaf: V2Node) : unit =
        let mutable node = leaf

        for i in found.Names.Length - 1 .. -1 .. 0 do
            let parent = found.Nodes[i]
            let name = KeySlice found.Names[i]

            let children =
                if isNull node then
                    parent.ChildTree.Remove(token, name)
                else
                    parent.ChildTree.Put(token, name, node)

            node <- V2Node.withChildren children parent

        root <- node

    let setExpiry (path: byte[]) (before: int64) (after: int64) : unit =
        if before <> after then
            if before <> 0L then
                endings <- endings.Remove(token, V2Ending(before, path))
                bytes <- bytes - V2Bytes.ofExpiry path.Length

            if after <> 0L then
                let ending = V2Ending(after, path)
                endings <- endings.Put(token, ending, ending)
                bytes <- bytes + V2Bytes.ofExpiry path.Length

    /// Removes the expiry entries of a deleted node and of everything in it.
    let dropExpiries (path: byte[]) (node: V2Node) : unit =
        if not endings.IsEmpty then
            let waiting = Stack<struct (byte[] * V2Node)>()
            waiting.Push(struct (path, node))

            while waiting.Count > 0 do
                let struct (path, node) = waiting.Pop()
                setExpiry path node.ExpiresNs 0L

                if node.ChildCount > 0 then
                    for child in node.Children() do
                        waiting.Push(struct (V2Path.Child(path, child.NameBytes), child))

    /// Records the event and gives it the next index, which its node image must already have.
    let record (event: V2Event) (removed: V2Node) : struct (V2Error * V2Change) =
        index <- index + 1UL
        check "v2.index" (event.Index = index) "an event is out of order"
        events <- events.Put(token, index, event)
        historyBytes <- historyBytes + V2Bytes.ofEvent event

        if events.Weight > V2Limits.Events then
            let mutable oldest: V2Event = null
            events.TryAt(0, &oldest) |> ignore
            historyBytes <- historyBytes - V2Bytes.ofEvent oldest
            events <- events.Remove(token, index - uint64 V2Limits.Events)

        struct (null, V2Change(event, removed))

    let number (value: uint64) =
        value.ToString CultureInfo.InvariantCulture

    /// Explains in etcd's words why the comparison failed; null if it succeeded.
    let difference (request: V2Request) (node: V2Node) : byte[] =
        let isSameIndex =
            request.PreviousIndex = 0UL || request.PreviousIndex = node.ModifiedIndex

        let isSameValue =
            request.PreviousValue.IsEmpty
            || request.PreviousValue.Span.SequenceEqual node.Value.Span

        if isSameIndex && isSameValue then
            null
        else
            let cause = FieldWriter(64 + request.PreviousValue.Length + node.Value.Length)

            let text (part: string) =
                cause.Raw(ReadOnlySpan<byte>(Encoding.ASCII.GetBytes part))

            if not isSameValue then
                text "["
                cause.Raw request.PreviousValue.Span
                text " != "
                cause.Raw node.Value.Span
                text "]"

            if not isSameIndex then
                text (if isSameValue then "[" else " [")
                text (number request.PreviousIndex)
                text " != "
                text (number node.ModifiedIndex)
                text "]"

            cause.Written.ToArray()

    /// The path to a new node, with missing directories created.
    let withParents (found: V2Lookup) : V2Lookup =
        let parents = found.Names.Length

        for i in found.Depth .. parents - 1 do
            found.Nodes[i] <- V2Node.directory found.Names[i - 1] (index + 1UL) 0L
            bytes <- bytes + V2Bytes.ofNode found.Nodes[i]

        found

    let create
        (action: V2Action)
        (path: byte[])
        (value: ReadOnlyMemory<byte>)
        (request: V2Request)
        =
        let found = find path

        if path.Length = 0 then
            rootIsReadOnly ()
        elif not found.Last.IsDirectory && not found.IsFound then
            notFound found
        elif found.IsFound && action <> V2Action.Set then
            refused V2Code.KeyExists path
        elif found.IsFound && found.Last.IsDirectory then
            refused V2Code.NotFile path
        else
            let before = if found.IsFound then found.Last else null
            let name = found.Names[found.Names.Length - 1]

            let endNs =
                if request.ExpiresNs < EndMinNs then
                    0L
                else
                    request.ExpiresNs

            let node =
                if request.IsDirectory then
                    V2Node.directory name (index + 1UL) endNs
                else
                    V2Node.file name (Mvcc.RowBytes.retained value) (index + 1UL) endNs

            replace (withParents found) node
            bytes <- bytes + V2Bytes.ofNode node - V2Bytes.ofNode before
            setExpiry path (if isNull before then 0L else before.ExpiresNs) endNs

            let previous =
                if isNull before then
                    null
                else
                    V2Image.ofNode path request.NowNs before

            let image = V2Image.ofNode path request.NowNs node

            record
                (V2Event(action, image, previous, request.IsRefresh && action = V2Action.Set))
                null

    let set (path: byte[]) (request: V2Request) =
        if not request.IsRefresh then
            create V2Action.Set path request.Value request
        else
            let found = find path

            if found.IsFound then
                create V2Action.Set path found.Last.Value request
            else
                notFound found

    let createInOrder (path: byte[]) (request: V2Request) =
        let name = (index + 1UL).ToString("D20", CultureInfo.InvariantCulture)
        let path = V2Path.Child(path, Encoding.ASCII.GetBytes name)
        create V2Action.Create path request.Value request

    /// Changes the value and expiry of an existing node.
    let change (action: V2Action) (path: byte[]) (found: V2Lookup) (request: V2Request) =
        let before = found.Last

        let value =
            if request.IsRefresh || before.IsDirectory then
                before.Value
            else
                Mvcc.RowBytes.retained request.Value

        let node = V2Node.changed value (index + 1UL) request.ExpiresNs before
        replace found node
        bytes <- bytes + V2Bytes.ofNode node - V2Bytes.ofNode before
        setExpiry path before.ExpiresNs request.ExpiresNs
        let previous = V2Image.ofNode path request.NowNs before
        let image = V2Image.ofNode path request.NowNs node
        record (V2Event(action, image, previous, request.IsRefresh)) null

    let update (path: byte[]) (request: V2Request) =
        let found = find path

        if path.Length = 0 then
            rootIsReadOnly ()
        elif not found.IsFound then
            notFound found
        elif found.Last.IsDirectory && not request.Value.IsEmpty then
            refused V2Code.NotFile path
        else
            change V2Action.Update path found request

    /// Continues if a file exists that meets the comparison of the request.
    let compared
        (path: byte[])
        (request: V2Request)
        (goOn: V2Lookup -> struct (V2Error * V2Change))
        : struct (V2Error * V2Change) =
        let found = find path

        if not found.IsFound then
            notFound found
        elif found.Last.IsDirectory then
            refused V2Code.NotFile path
        else
            match difference request found.Last with
            | null -> goOn found
            | cause -> refused V2Code.CompareFailed cause

    let compareAndSwap (path: byte[]) (request: V2Request) =
        if path.Length = 0 then
            rootIsReadOnly ()
        else
            compared path request (fun found -> change V2Action.CompareAndSwap path found request)

    let remove (action: V2Action) (path: byte[]) (found: V2Lookup) (nowNs: int64) =
        let node = found.Last
        replace found null
        bytes <- bytes - V2Bytes.ofTree node
        dropExpiries path node
        let image = V2Image.removed path (index + 1UL) node
        let previous = V2Image.ofNode path nowNs node
        record (V2Event(action, image, previous, false)) node

    let delete (path: byte[]) (request: V2Request) =
        let found = find path

        if path.Length = 0 then
            rootIsReadOnly ()
        elif not found.IsFound then
            notFound found
        elif found.Last.IsDirectory && not (request.IsDirectory || request.IsRecursive) then
            refused V2Code.NotFile path
        elif found.Last.ChildCount > 0 && not request.IsRecursive then
            refused V2Code.DirectoryNotEmpty path
        else
            remove V2Action.Delete path found request.NowNs

    let compareAndDelete (path: byte[]) (request: V2Request) =
        compared path request (fun found ->
            remove V2Action.CompareAndDelete path found request.NowNs)

    let count (counter: V2Counter) : unit =
        counts[int counter] <- counts[int counter] + 1UL

    let counterOf (operation: V2Operation) : V2Counter =
        match operation with
        | V2Operation.Set -> V2Counter.SetSuccess
        | V2Operation.Create
        | V2Operation.CreateInOrder -> V2Counter.CreateSuccess
        | V2Operation.Update -> V2Counter.UpdateSuccess
        | V2Operation.CompareAndSwap -> V2Counter.CompareAndSwapSuccess
        | V2Operation.Delete -> V2Counter.DeleteSuccess
        | _ -> V2Counter.CompareAndDeleteSuccess

    let perform (path: byte[]) (request: V2Request) : struct (V2Error * V2Change) =
        match request.Operation with
        | V2Operation.Set -> set path request
        | V2Operation.Create -> create V2Action.Create path request.Value request
        | V2Operation.CreateInOrder -> createInOrder path request
        | V2Operation.Update -> update path request
        | V2Operation.CompareAndSwap -> compareAndSwap path request
        | V2Operation.Delete -> delete path request
        | _ -> compareAndDelete path request

    member _.Index = index

    /// Runs a write. On an error, only a counter has changed.
    member _.Write(request: V2Request) : struct (V2Error * V2Change[]) =
        let struct (error, change) = perform (request.Path.ToArray()) request
        let success = counterOf request.Operation

        if isNull error then
            count success
            struct (null, [| change |])
        else
            // The counter of each failure follows that of its success.
            count (enum<V2Counter>(int success + 1))
            struct (error, none)

    /// Removes all nodes that have expired at `nowNs`, in order of expiry.
    member _.Expire(nowNs: int64) : V2Change[] =
        let changes = List<V2Change>()
        let mutable first = Unchecked.defaultof<V2Ending>

        while endings.TryAt(0, &first) && first.AtNs <= nowNs do
            let struct (_, change) = remove V2Action.Expire first.Path (find first.Path) nowNs
            count V2Counter.Expire
            changes.Add change

        changes.ToArray()

    /// Returns the state after all writes. Do not use the editor afterwards.
    member _.Seal() : V2State =
        V2State(root, index, endings, events, counts, bytes, historyBytes)
