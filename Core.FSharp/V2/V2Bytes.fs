// The memory that the parts of the v2 store need.
namespace Kv.Core.V2

open System.Collections.Generic

[<RequireQualifiedAccess>]
module internal V2Bytes =
    /// Arrays take whole words. So a value can change from "true" to "false" in a full store.
    let ofArray (length: int) : int64 = (int64 length + 7L) &&& ~~~7L

    let ofFile (name: int) (value: int) : int64 = 160L + ofArray name + ofArray value

    let ofDirectory (name: int) : int64 = 256L + ofArray name

    /// The entry of a node in the expiry index, which has a copy of the whole path.
    let ofExpiry (path: int) : int64 = 64L + ofArray path

    /// A node without its children; 0 for null.
    let ofNode (node: V2Node) : int64 =
        if isNull node then 0L
        elif node.IsDirectory then ofDirectory node.Name.Length
        else ofFile node.Name.Length node.Value.Length

    /// A node with everything below it.
    let ofTree (top: V2Node) : int64 =
        let waiting = Stack<V2Node> [ top ]
        let mutable bytes = 0L

        while waiting.Count > 0 do
            let node = waiting.Pop()
            bytes <- bytes + ofNode node

            for child in node.Children() do
                waiting.Push child

        bytes

    /// The paths and values of an event. After a snapshot has been loaded, the event shares none of them with
    /// the tree or with other events.
    let ofEvent (event: V2Event) : int64 =
        let ofImage (image: V2Image) : int64 =
            if isNull image then
                0L
            else
                int64 image.Path.Length + int64 image.Value.Length

        ofImage event.Node + ofImage event.Previous

    /// What a write adds to the tree with this root if it succeeds; 0 if it adds nothing.
    let growthOf (root: V2Node) (request: V2Request) : int64 =
        let path =
            if request.Operation = V2Operation.CreateInOrder then
                // The name will be an index with 20 digits.
                V2Path.Child(request.Path.ToArray(), Array.zeroCreate 20)
            else
                request.Path.ToArray()

        let names = V2Path.Names path

        if
            names.Length = 0
            || request.Operation = V2Operation.Delete
            || request.Operation = V2Operation.CompareAndDelete
        then
            0L
        else
            let name = Array.last names
            let mutable parent = root
            let mutable bytes = 0L

            for i in 0 .. names.Length - 2 do
                parent <- if isNull parent then null else parent.Child names[i]

                if isNull parent then
                    bytes <- bytes + ofDirectory names[i].Length

            let before = if isNull parent then null else parent.Child name

            // An update never changes the kind of a node, and a refresh keeps the value.
            let isUpdate =
                request.Operation = V2Operation.Update
                || request.Operation = V2Operation.CompareAndSwap

            let isDirectory =
                if isUpdate && not (isNull before) then
                    before.IsDirectory
                else
                    request.IsDirectory

            let after =
                if isDirectory then
                    ofDirectory name.Length
                elif request.IsRefresh && not (isNull before) then
                    ofFile name.Length before.Value.Length
                else
                    ofFile name.Length request.Value.Length

            let expiry (expiresNs: int64) : int64 =
                if expiresNs = 0L then 0L else ofExpiry path.Length

            let freed =
                if isNull before then
                    0L
                else
                    ofNode before + expiry before.ExpiresNs

            max 0L (bytes + after + expiry request.ExpiresNs - freed)
