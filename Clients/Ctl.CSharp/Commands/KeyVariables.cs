using Kv.Client.Core.Messages;

namespace Kv.Ctl.Commands;

/// <summary>Turns the keys below some prefixes into environment variables. An object reads once.</summary>
/// <param name="separator">Replaces each slash of a key.</param>
/// <param name="allowed">The variables that may be set although they are not ordinary settings.</param>
internal sealed class KeyVariables(ClusterClient client, string separator, bool isUpperCase, string[] allowed)
{
    /// <summary>The number of rows whose secrets are read together. It bounds the memory for secrets that
    /// turn out to be too large.</summary>
    private const int RowsAtOnce = 100;

    /// <summary>No system starts a program with a larger environment by default.</summary>
    private static readonly int BytesMax = OperatingSystem.IsMacOS() ? 1 << 20 : 2 << 20;

    private static readonly StringComparer SameVariable =
        OperatingSystem.IsWindows() ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    private readonly Dictionary<string, string> _values = new(SameVariable);

    /// <summary>The keys of the prefixes that are complete, by the settings that .NET reads them
    /// as.</summary>
    private readonly Dictionary<string, string> _settings = [];

    /// <summary>The lists of the prefixes that are complete, without their prefixes.</summary>
    private readonly HashSet<string> _lists = [];

    private long _revision;
    private long _bytes;

    /// <summary>The texts of the secrets among the variables.</summary>
    public List<string> Secrets { get; } = [];

    /// <summary>Reads all prefixes at one revision. A later prefix wins.</summary>
    /// <exception cref="CtlException">A prefix has no keys, or a key cannot or must not be a
    /// variable.</exception>
    public async Task<Dictionary<string, string>> ReadAsync(IEnumerable<string> prefixes)
    {
        try
        {
            // In this order, a value that is overridden is neither revealed nor checked.
            foreach (var prefix in prefixes.Reverse())
            {
                await AddFolderAsync(prefix);
            }
        }
        catch (InvalidDataException problem)
        {
            throw new CtlException(ExitCode.Error, KeyText.Printable(problem.Message), problem);
        }

        return _values;
    }

    private static string SettingOf(string name) => SettingName.Of(name, VariableNames.DefaultSeparator);

    /// <summary>As in files, a later list replaces the whole earlier list.</summary>
    private bool IsInLaterList(string key) => ListNames.LevelsOf(key, "/")
        .Where(level => level.Name.Length > 0 && level.Name.All(char.IsAsciiDigit))
        .Any(level => _lists.Contains(level.Section));

    private async Task AddFolderAsync(string prefix)
    {
        var names = new VariableNames(separator, isUpperCase, SameVariable);
        Dictionary<string, string> settings = [];
        await foreach (var rows in ReadRowsAsync(KvText.Encode(prefix)))
        {
            List<(string Name, KeyValue Row)> added = [];
            foreach (var row in rows)
            {
                var key = KvText.Decode(row.Key);
                var name = names.Add(key, prefix);
                settings[SettingOf(name)] = key;
                if (!_values.ContainsKey(name) && !IsInLaterList(key[prefix.Length..]))
                {
                    RequireOneSpelling(name, key);
                    added.Add((name, row));
                }
            }

            await AddValuesAsync(added);
        }

        if (settings.Count == 0)
        {
            throw new InvalidDataException($"there are no keys below {prefix}");
        }

        _lists.UnionWith(ListNames.Find(settings.Values.Select(key => key[prefix.Length..]), "/"));
        foreach (var (setting, key) in settings)
        {
            _settings.TryAdd(setting, key);
        }
    }

    /// <summary>With both variables, .NET would take either value, and not that of the later
    /// prefix.</summary>
    private void RequireOneSpelling(string name, string key)
    {
        if (_settings.TryGetValue(SettingOf(name), out var later))
        {
            throw new InvalidDataException(
                $"the keys '{key}' and '{later}' are two variables, but one setting for .NET; use the same "
                + "spelling below both prefixes");
        }
    }

    private async Task AddValuesAsync(List<(string Name, KeyValue Row)> added)
    {
        var secrets = await new SecretClient(client, CancellationToken.None)
            .RevealAsync(added.Select(one => one.Row));
        foreach (var (name, row) in added)
        {
            var key = KvText.Decode(row.Key);
            var content = secrets.GetValueOrDefault(key)?.Value ?? row.Value;
            var value = KvText.Decode(content);
            _bytes += row.Key.Length + content.Length;
            var problem = VariableRules.FindProblem(name, value, allowed);
            problem ??= _bytes > BytesMax ? $"makes the environment larger than {BytesMax >> 20} MiB" : null;
            if (problem is not null)
            {
                throw new InvalidDataException($"the key {key} {problem}");
            }

            _values[name] = value;
            if (secrets.ContainsKey(key))
            {
                Secrets.Add(value);
            }
        }
    }

    private async IAsyncEnumerable<KeyValue[]> ReadRowsAsync(byte[] prefix)
    {
        var range = KeyRanges.OfPrefix(prefix) with { Key = [.. prefix, 0], Revision = _revision };
        var pager = new RangePager(client, range);
        while (await pager.NextAsync(CancellationToken.None) is { } page)
        {
            _revision = pager.Revision;
            foreach (var rows in page.Where(row => !OwnKeys.Contains(row)).Chunk(RowsAtOnce))
            {
                yield return rows;
            }
        }
    }
}
