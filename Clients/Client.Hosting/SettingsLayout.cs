using System.Text.Json;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Settings;
using Kv.Client.Core.Text;
using Kv.Client.Settings;
using Microsoft.Extensions.Configuration.Json;

namespace Kv.Client.Hosting;

/// <summary>How settings are stored in the cluster.</summary>
/// <param name="Name">The prefixes or the key, as the application has written them.</param>
/// <param name="IsOptional">Whether the application can run without the settings.</param>
internal abstract record SettingsLayout(string Name, SettingsScope Scope, bool IsOptional)
{
    /// <summary>No warning or error reveals a secret.</summary>
    /// <exception cref="InvalidDataException">The keys are not valid settings.</exception>
    public abstract IDictionary<string, string?> Read(LoadedSettings loaded, Action<string> warn);

    /// <summary>Returns the values that secrets give the application.</summary>
    public abstract IEnumerable<string> SecretsIn(LoadedSettings loaded);

    private static string Shown(string key) => KeyText.Printable(KvText.Encode(key));

    /// <summary>One key for each setting.</summary>
    internal sealed record Keys(string Name, SettingsScope Scope, bool IsOptional)
        : SettingsLayout(Name, Scope, IsOptional)
    {
        public static Keys Of(IReadOnlyList<string> prefixes, bool isOptional)
        {
            ArgumentNullException.ThrowIfNull(prefixes);
            if (prefixes.Count == 0 || prefixes.Contains(null))
            {
                throw new ArgumentException("a prefix is missing", nameof(prefixes));
            }

            // The name "shop" means the folder "shop/", and not also "shop-admin/".
            var folders = prefixes.Select(name => Selection.IsFolderName(name) ? $"{name}/" : name);
            return new(string.Join(',', prefixes), new([.. folders]), isOptional);
        }

        public override IDictionary<string, string?> Read(LoadedSettings loaded, Action<string> warn)
        {
            if (loaded.EmptyPrefix is { } empty && !IsOptional)
            {
                throw new InvalidDataException(
                    $"there are no keys below {Shown(empty)}; check the prefix, or pass optional: true");
            }

            var settings = new Dictionary<string, LoadedSetting>(SettingName.Comparer);
            // One prefix can have several spellings of a setting. The latest write counts, as for one key.
            foreach (var item in loaded.Items.OrderBy(item => item.ModRevision))
            {
                var name = SettingName.InConfiguration(item.Name.TrimStart('/'));
                if (settings.TryGetValue(name, out var hidden))
                {
                    warn($"{Shown(item.Key)} hides {Shown(hidden.Key)}, which is the same setting; "
                        + "delete one of them");
                }

                if (!item.IsSecret && item.Value.AsSpan().SequenceEqual("null"u8))
                {
                    warn($"{Shown(item.Key)} binds as the text \"null\"; "
                        + "delete the key if the setting has no value");
                }

                settings[name] = item;
            }

            return settings.ToDictionary(
                pair => pair.Key, string? (pair) => TextOf(pair.Value), SettingName.Comparer);
        }

        public override IEnumerable<string> SecretsIn(LoadedSettings loaded) =>
            loaded.Items.Where(item => item.IsSecret).Select(TextOf);

        /// <summary>The binder converts Base64 to an array of bytes.</summary>
        private static string TextOf(LoadedSetting item) =>
            item.SecretType is { } type && !SecretValues.IsText(type)
                ? Convert.ToBase64String(item.Value)
                : new KvValue(item.Value).ToString();
    }

    /// <summary>One key with a whole JSON file. Microsoft's provider parses it, so it binds like the file.</summary>
    internal sealed record Json(string Name, bool IsOptional)
        : SettingsLayout(Name, new([Name], IsOneKey: true), IsOptional)
    {
        public override IDictionary<string, string?> Read(LoadedSettings loaded, Action<string> warn)
        {
            if (loaded.Items is not [var file])
            {
                return IsOptional
                    ? new Parser().Parse([.. "{}"u8])
                    : throw new InvalidDataException(
                        "the key does not exist; check it, or pass optional: true");
            }

            try
            {
                return new Parser().Parse(file.Value);
            }
            catch (Exception problem) when (problem is JsonException or FormatException or InvalidOperationException)
            {
                // The parser's message quotes a part of the text.
                throw file.IsSecret
                    ? new InvalidDataException("the secret is not valid JSON for settings")
                    : new($"the value is not valid JSON for settings: {problem.Message}", problem);
            }
        }

        public override IEnumerable<string> SecretsIn(LoadedSettings loaded) => loaded.Items
            .Where(file => file.IsSecret)
            .SelectMany(file => new Parser().Parse(file.Value).Values.OfType<string>());

        private sealed class Parser() : JsonStreamConfigurationProvider(new())
        {
            public IDictionary<string, string?> Parse(byte[] file)
            {
                using var stream = new MemoryStream(file);
                Load(stream);
                return Data;
            }
        }
    }
}
