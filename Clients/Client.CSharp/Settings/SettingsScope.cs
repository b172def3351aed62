using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;

namespace Kv.Client.Settings;

/// <summary>The keys from which a program gets its settings.</summary>
/// <param name="Names">Prefixes, of which a later one wins.</param>
/// <param name="IsOneKey">Whether the only name is a whole key instead.</param>
internal sealed record SettingsScope(IReadOnlyList<string> Names, bool IsOneKey = false)
{
    public IEnumerable<RangeRequest> Reads => Names.Select(
        name => IsOneKey ? new() { Key = Ranges.Key(name) } : KeyRanges.OfPrefix(Ranges.Encode(name)));
}
