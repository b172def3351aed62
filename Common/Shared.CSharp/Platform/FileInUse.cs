namespace Kv.Common.Platform;

/// <summary>On Windows, any program that has a file open, such as a virus scanner, can prevent others from opening, truncating,
/// renaming or deleting it. Such a failure changes nothing on disk, so the operation can be repeated.</summary>
internal static class FileInUse
{
    public const int SharingViolation = unchecked((int)0x8007_0020);

    private const int LockViolation = unchecked((int)0x8007_0021);
    private const int MappedFile = unchecked((int)0x8007_04C8);
    private const int AttemptsMax = 100;

    public static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    public static bool Caused(Exception? error) => error is IOException { HResult: SharingViolation or LockViolation or MappedFile };

    /// <summary>Repeats an operation for up to ten seconds while its file is in use. Not for threads that clients wait for.</summary>
    public static T Retry<T>(Func<T> operation)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return operation();
            }
            catch (IOException error) when (Caused(error) && attempt < AttemptsMax)
            {
                Thread.Sleep(RetryInterval);
            }
        }
    }

    /// <inheritdoc cref="Retry{T}"/>
    public static void Retry(Action operation) => Retry(() =>
    {
        operation();
        return true;
    });

    /// <summary>Renames a file. Windows reports an open target as "access denied", which this turns into a sharing violation.</summary>
    public static void Move(string from, string to, bool overwrite = true)
    {
        try
        {
            File.Move(from, to, overwrite);
        }
        catch (UnauthorizedAccessException) when (OperatingSystem.IsWindows() && File.Exists(to))
        {
            throw new IOException($"{to} is open in another program, or write-protected", SharingViolation);
        }
    }
}
