// Collects the items of Set-Content and Add-Content and stores them in one write: lines as one text, bytes as one value, and with
// -AsJson one object or an array. There is no line break after the last line, so the value of a single line is exactly this line.

using System;
using System.Collections;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation.Provider;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Provider;

/// <param name="form">The parameters.</param>
/// <param name="store">Replaces the value.</param>
/// <param name="append">Appends to the value, on a new line if the second argument is true.</param>
internal sealed class KvContentWriter(
    ContentWriterParameters? form, Action<Func<byte[]>> store, Action<Func<byte[]>, bool> append) : IContentWriter
{
    private readonly List<object?> _items = [];
    private bool _appends;
    private bool _isClosed;

    private bool IsText => form is not { AsByteStream.IsPresent: true } && !_items.TrueForAll(static i => KvValue.AsTyped(i) is byte or byte[]);

    public IList Write(IList content)
    {
        _items.AddRange(content.Cast<object?>());
        return content;
    }

    /// <summary>Only Add-Content calls this, to move to the end.</summary>
    public void Seek(long offset, SeekOrigin origin) => _appends = origin == SeekOrigin.End;

    public void Close()
    {
        if (_isClosed)
        {
            return;
        }

        _isClosed = true;
        if (form?.AsJson != true)
        {
            // As with files, null writes nothing.
            _items.RemoveAll(static i => i is null);
        }

        if (!_appends)
        {
            store(Value);
        }
        else if (_items.Count > 0)
        {
            append(Value, IsText && form?.NoNewline != true);
        }
    }

    public void Dispose()
    {
    }

    private byte[] Value()
    {
        if (form?.AsJson == true)
        {
            return KvValue.Write(_items.Count == 1 ? _items[0] : _items.ToArray(), true, KvValue.DepthDefault);
        }

        var parts = _items.ConvertAll(static i => KvValue.Write(i, false, 0));
        return IsText && form?.NoNewline != true
            ? KvText.Encode(string.Join("\n", parts.Select(KvText.Decode)))
            : [.. parts.SelectMany(static p => p)];
    }
}
