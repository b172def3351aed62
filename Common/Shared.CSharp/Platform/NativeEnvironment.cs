using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Kv.Common.Platform;

/// <summary>The C library's environment variables. .NET changes only its own copy of them.</summary>
[SupportedOSPlatform("linux")]
internal static partial class NativeEnvironment
{
    public static bool TrySet(string name, string value) => Set(name, value, overwrite: 1) == 0;

    [LibraryImport(
        "libc", EntryPoint = "setenv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Set(string name, string value, int overwrite);
}
