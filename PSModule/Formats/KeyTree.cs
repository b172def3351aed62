// Collects all keys in memory to find arrays. They cannot be streamed: item 10 arrives before item 2, and only the last name in a
// map shows whether all are numbers.

using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;

namespace Kv.Formats;

internal sealed class KeyTree(string separator, Action<string> warn) : TreeSink(separator, warn)
{
    /// <summary>Limits the recursion of the writers.</summary>
    private const int DepthMax = 64;

    private readonly Stack<Node> _maps = new([new Node(string.Empty)]);

    public static Node Of(string separator, IEnumerable<(string Key, byte[] Value)> rows, Action<string> warn)
    {
        var tree = new KeyTree(separator, warn);
        tree.WriteAll(rows);
        return tree._maps.Peek();
    }

    protected override void Open(string name)
    {
        var map = new Node(name);
        _maps.Peek().Children.Add(map);
        _maps.Push(map);
    }

    protected override void Close() => _maps.Pop();

    protected override void Value(string name, string key, byte[] value) => _maps.Peek().Children.Add(
        _maps.Count <= DepthMax ? new Node(name, (key, value)) : throw new InvalidDataException($"'{key}' is nested too deeply for -AsArray"));

    /// <summary>A value, or a map if it has no row.</summary>
    internal sealed class Node(string name, (string Key, byte[] Value)? row = null)
    {
        public string Name => name;

        public (string Key, byte[] Value)? Row => row;

        public List<Node> Children { get; } = [];

        /// <summary>The children in numeric order if they are named 0, 1 and so on without a gap; otherwise null.</summary>
        public List<Node>? Items()
        {
            // The children are in byte order, and the sort is stable.
            var items = Children.OrderBy(static child => child.Name.Length).ToList();
            return items.Count > 0 && !items.Where(static (item, i) => item.Name != i.ToString(CultureInfo.InvariantCulture)).Any() ? items : null;
        }
    }
}
