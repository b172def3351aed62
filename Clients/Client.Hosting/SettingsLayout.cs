using System.Text.Json;
using Kv.Client.Core.Text;
using Microsoft.Extensions.Configuration.Json;

namespace Kv.Client.Hosting;

/// <summary>How settings are stored in the cluster.</summary>
/// <param name="Name">The prefix or key.</param>
internal abstract record SettingsLayout(string Name)
{
    public abstract Task<KvView> OpenAsync(KvClient client);

    /// <param name="secrets">The values of the snapshot's secrets. No warning or error reveals them.</param>
    /// <exception cref="InvalidDataException">The keys are not valid settings.</exception>
    public abstract IDictionary<string, string?> Read(
        KvSnapshot snapshot, IReadOnlyDictionary<string, KvSecret> secrets, Action<string> warn);

    /// <summary>One key for each setting.</summary>
    internal sealed record Keys(string Name) : SettingsLayout(Name)
    {
        /// <summary>The name "shop" means the folder "shop/", and not also "shop-admin/".</summary>
        private string Prefix => Name is [.., var last] && char.IsLetterOrDigit(last) ? $"{Name}/" : Name;

        public override Task<KvView> OpenAsync(KvClient client) => client.OpenViewAsync(Prefix);

        public override IDictionary<string, string?> Read(
            KvSnapshot snapshot, IReadOnlyDictionary<string, KvSecret> secrets, Action<string> warn)
        {
            var settings = new Dictionary<string, KvEntry>(StringComparer.OrdinalIgnoreCase);
            // Settings ignore case, so the latest write counts, as for a single key.
            foreach (var (key, entry) in snapshot.Entries.OrderBy(pair => pair.Value.ModRevision))
            {
                var setting = key[Name.Length..].TrimStart('/').Replace('/', ':');
                if (settings.TryGetValue(setting, out var hidden))
                {
                    warn($"{Shown(key)} hides {Shown(hidden.Key)}, which is the same setting; delete one of them");
                }

                if (!entry.IsSecret && entry.Value.Bytes.Span.SequenceEqual("null"u8))
                {
                    warn($"{Shown(key)} binds as the text \"null\"; delete the key if the setting has no value");
                }

                settings[setting] = entry;
            }

            return settings.ToDictionary(
                pair => pair.Key, string? (pair) => SettingOf(pair.Value), StringComparer.OrdinalIgnoreCase);

            string SettingOf(KvEntry entry) =>
                entry.IsSecret ? TextOf(secrets[entry.Key]) : entry.Value.ToString();
        }

        /// <summary>The binder converts Base64 to an array of bytes.</summary>
        private static string TextOf(KvSecret secret) =>
            secret.IsText ? secret.Value.ToString() : Convert.ToBase64String(secret.Value.Bytes.Span);

        private static string Shown(string key) => KeyText.Printable(KvText.Encode(key));
    }

    /// <summary>One key with a whole JSON file. Microsoft's provider parses it, so it binds like the file.</summary>
    internal sealed record Json(string Name, bool IsOptional) : SettingsLayout(Name)
    {
        public override Task<KvView> OpenAsync(KvClient client) => client.OpenKeyViewAsync(Name);

        public override IDictionary<string, string?> Read(
            KvSnapshot snapshot, IReadOnlyDictionary<string, KvSecret> secrets, Action<string> warn)
        {
            if (!snapshot.Entries.TryGetValue(Name, out var entry))
            {
                return IsOptional
                    ? new Parser().Parse("{}")
                    : throw new InvalidDataException("the key does not exist");
            }

            try
            {
                return new Parser().Parse(entry.IsSecret ? secrets[Name].Value : entry.Value);
            }
            catch (Exception problem) when (problem is JsonException or FormatException or InvalidOperationException)
            {
                // The parser's message quotes a part of the text.
                throw entry.IsSecret
                    ? new InvalidDataException("the secret is not valid JSON for settings")
                    : new($"the value is not valid JSON for settings: {problem.Message}", problem);
            }
        }

        private sealed class Parser() : JsonStreamConfigurationProvider(new())
        {
            public IDictionary<string, string?> Parse(KvValue file)
            {
                using var stream = new MemoryStream(file.Bytes.ToArray());
                Load(stream);
                return Data;
            }
        }
    }
}
