// Checks the error ids of the module.

using System.Reflection;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

public sealed class ErrorIdTests
{
    internal static IReadOnlyList<string> All { get; } =
    [
        .. typeof(KvErrorId).GetFields(BindingFlags.Public | BindingFlags.Static)
            .Select(static f => (string)f.GetRawConstantValue()!).Order(StringComparer.Ordinal),
    ];

    [Fact]
    public void Exceptions_have_one_root_and_are_sealed() => Assert.All(
        typeof(KvException).Assembly.GetExportedTypes().Where(static t => typeof(Exception).IsAssignableFrom(t) && t != typeof(KvException)),
        // Scripts that catch a timeout must also catch a busy lock.
        static type => Assert.Equal(
            (type != typeof(KvTimeoutException),
                type == typeof(KvBusyException) ? typeof(KvTimeoutException) : typeof(KvException)),
            (type.IsSealed, type.BaseType)));
}
