// A -Prefix that ends in a letter or a digit names a folder, so a separator follows it even if the user has not typed one.
// Any other prefix, such as "app/" or "app-", is used as it is.

using System.Linq;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Commands;

internal sealed class KeyPrefix(string prefix, string separator)
{
    private readonly bool _isFolder = KeyRange.IsFolderName(prefix);
    private readonly byte[] _prefix = KvText.Encode(prefix);
    private readonly byte[] _folder = KvText.Encode(prefix + separator);
    private readonly byte[] _separator = KvText.Encode(separator);

    /// <summary>Returns the key for a name in a file.</summary>
    public byte[] KeyOf(byte[] name) =>
        [.. _isFolder && name.Length > 0 && !name.Take(_separator.Length).SequenceEqual(_separator) ? _folder : _prefix, .. name];
}
