using Kv.Client.Core.Calls;
using Kv.Client.Core.Changes;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Settings;
using Kv.Client.Core.Text;

namespace Kv.Client.Settings;

/// <summary>Reads the settings of a program with their secrets. Each read of a secret is audited, so a later
/// call reads only the secrets that have changed.</summary>
internal sealed class SettingsReader(ClusterClient client, SettingsScope scope)
{
    /// <summary>Bounds the memory for secrets that turn out to be too large.</summary>
    private const int SecretsAtOnce = 250;

    private Dictionary<string, StoredSecret> _secrets = [];

    public ClusterClient Client => client;

    public SettingsScope Scope => scope;

    /// <summary>The limit for the keys and values together.</summary>
    public long BytesMax { get; init; } = long.MaxValue;

    /// <summary>Reads all prefixes at the newest revision.</summary>
    /// <exception cref="InvalidDataException">The prefixes cannot be combined, or are too large.</exception>
    public Task<LoadedSettings> ReadAsync(Call call) => SecretClient.RereadAsync(async () =>
    {
        var (revision, bytes) = (0L, 0L);
        List<List<KeyValue>> layers = [];
        foreach (var range in scope.Reads)
        {
            var pager = new RangePager(client, range with { Revision = revision });
            layers.Add(await pager.ReadAllAsync(call, Count).ConfigureAwait(false));
            revision = pager.Revision;
        }

        return await CompleteAsync(revision, layers, call).ConfigureAwait(false);

        bool Count(KeyValue row)
        {
            RequireFit(bytes += row.Key.Length + row.Value.Length);
            return true;
        }
    });

    /// <summary>Combines keys that have already been read, and adds their secrets. It fails with a conflict
    /// if a secret has changed since.</summary>
    /// <param name="layers">The keys for each name of the scope.</param>
    public async Task<LoadedSettings> CompleteAsync(long revision, List<List<KeyValue>> layers, Call call)
    {
        List<(string Prefix, List<KeyValue> Rows)> selected = [.. scope.Names.Zip(layers, SettingsIn)];
        // A secret that a later prefix overrides is not read.
        var settings = PrefixLayers.Combine(selected);
        await RevealAsync(settings.ConvertAll(setting => setting.Row!), call).ConfigureAwait(false);
        var empty = selected.Find(layer => layer.Rows.Count == 0).Prefix;
        return new(revision, settings.ConvertAll(Loaded), empty);
    }

    private (string, List<KeyValue>) SettingsIn(string prefix, List<KeyValue> rows)
    {
        var length = KvText.Encode(prefix).Length;
        return (prefix, scope.IsOneKey ? rows : rows.FindAll(IsSetting));

        bool IsSetting(KeyValue row) => row.Key.Length > length && !OwnKeys.Contains(row);
    }

    private LoadedSetting Loaded(Setting setting)
    {
        var (row, secret) = (setting.Row!, _secrets.GetValueOrDefault(setting.Source + setting.Key));
        return new(setting.Source, setting.Key, secret?.Value ?? row.Value, secret?.Type, row.ModRevision);
    }

    private async Task RevealAsync(List<KeyValue> rows, Call call)
    {
        var secrets = rows.Where(PlanRules.IsSecret).ToLookup(IsKnown);
        _secrets = secrets[true].Select(PlanRules.NameOf).Distinct()
            .ToDictionary(key => key, key => _secrets[key]);
        var bytes = rows.Sum(row => (long)row.Key.Length + row.Value.Length);
        foreach (var part in secrets[false].Chunk(SecretsAtOnce))
        {
            foreach (var (key, secret) in
                await new SecretClient(client, call).RevealAsync(part).ConfigureAwait(false))
            {
                _secrets[key] = secret;
                RequireFit(bytes += secret.Value.Length);
            }
        }
    }

    private bool IsKnown(KeyValue row) =>
        _secrets.TryGetValue(PlanRules.NameOf(row), out var known)
            && known.Reference.SequenceEqual(row.Value);

    private void RequireFit(long bytes)
    {
        if (bytes > BytesMax)
        {
            throw new InvalidDataException(
                $"the keys take more than {BytesMax >> 20} MiB; check the prefixes");
        }
    }
}
