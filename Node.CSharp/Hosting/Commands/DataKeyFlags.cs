using Kv.Node.Options;
using Kv.Node.Storage;

namespace Kv.Node.Hosting.Commands;

/// <summary>The flags that give a restore the data keys of its secrets.</summary>
internal sealed class DataKeyFlags
{
    public const string Names = "--data-key-file and --without-secrets";

    private readonly List<string> _files = [];
    private bool _allowsLoss;

    public bool IsGiven => _files.Count > 0 || _allowsLoss;

    public IEnumerable<CommandFlag> Flags =>
    [
        new("data-key-file", "PATH", "File on this machine with the data keys of the secrets.",
            text => _files.Add(FlagValue.NonEmpty(text))),
        new("without-secrets", "", "If a data key is missing, continue without the values of its secrets.",
            text => _allowsLoss = FlagValue.Boolean(text)),
    ];

    /// <exception cref="OptionsException">A file cannot be read, or has no key.</exception>
    public RestoreKeys Read() => new([.. _files.SelectMany(ReadFile)], _allowsLoss);

    private static List<byte[]> ReadFile(string path)
    {
        try
        {
            var keys = DataKeyFiles.Read(path, out var problem);
            if (keys.Count == 0)
            {
                throw new OptionsException(
                    $"{path} contains no intact data key: use the file from \"kvctl data-key save\"");
            }

            if (problem is not null)
            {
                BackupSource.Warn($"{path} is damaged ({problem}); using its other keys");
            }

            return keys;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new OptionsException($"cannot read --data-key-file: {failure.Message}");
        }
    }
}
