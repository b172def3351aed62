using System.Runtime.CompilerServices;

namespace Kv.Node.Storage.Backups;

internal static class BackupStores
{
    private const string S3Scheme = "s3://";

    private const string FileScheme = "file://";

    /// <summary>Opens a destination without contacting it.</summary>
    /// <param name="address">A directory or <c>s3://bucket/prefix</c>.</param>
    /// <param name="keyFile">The file with the encryption keys; empty for no encryption.</param>
    /// <exception cref="FormatException">The address or the key file is invalid.</exception>
    public static IBackupStore Open(string address, string keyFile)
    {
        var store = address.StartsWith(S3Scheme, StringComparison.OrdinalIgnoreCase) ? (IBackupStore)OpenS3(address)
            : address.StartsWith(FileScheme, StringComparison.OrdinalIgnoreCase) ? new DirectoryStore(new Uri(address).LocalPath)
            : address.Contains("://", StringComparison.Ordinal) ? throw new FormatException("expected a directory or s3://bucket/prefix")
            : new DirectoryStore(Path.GetFullPath(address));
        return new EncryptedStore(new WatchedStore(store, TimeProvider.System), keyFile.Length > 0 ? EncryptedStore.ReadKeys(keyFile) : []);
    }

    /// <summary>A method of its own, so that the SDK is loaded only if it is used.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static S3Store OpenS3(string address) => S3Store.Open(address);
}
