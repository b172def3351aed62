using System.IO.Enumeration;
using Kv.Client.Core.Messages;

namespace Kv.Ctl.Commands;

/// <summary>Turns the keys below a prefix into environment variables.</summary>
internal static class KeyVariables
{
    /// <summary>No system starts a program with a larger environment by default.</summary>
    private const int BytesMax = 2 << 20;

    /// <summary>The number of rows whose secrets are read together. It bounds the memory for secrets that
    /// turn out to be too large.</summary>
    private const int RowsAtOnce = 100;

    /// <summary>The variables by which loaders, shells, runtimes and common tools find code to run.</summary>
    private static readonly string[] CodePatterns =
    [
        "PATH", "PATHEXT", "COMSPEC", "SYSTEMROOT", "WINDIR", "HOME", "USERPROFILE", "APPDATA", "XDG_*",
        "LD_*", "DYLD_*", "GCONV_PATH", "GLIBC_TUNABLES", "LOCPATH", "NLSPATH", "LIBPATH",
        "OPENSSL_CONF", "OPENSSL_ENGINES", "OPENSSL_MODULES", "KRB5_CONFIG",
        "SHELL", "ENV", "BASH_*", "BASHOPTS", "SHELLOPTS", "IFS", "PS4", "PROMPT_COMMAND", "CDPATH", "FPATH",
        "ZDOTDIR", "PSMODULEPATH", "PSEXECUTIONPOLICYPREFERENCE",
        "DOTNET_ROOT*", "DOTNET_STARTUP_HOOKS", "DOTNET_ADDITIONAL_DEPS", "DOTNET_SHARED_STORE",
        "DOTNET_HOST_PATH", "DOTNET_SERVICING", "DOTNET_BUNDLE_*", "DOTNET_*PROFIL*", "DOTNET_GCNAME",
        "DOTNET_GCPATH", "DOTNET_*JITNAME", "DOTNET_JITPATH", "DOTNET_DIAGNOSTICPORTS", "CORECLR_*", "COR_*",
        "COMPLUS_*", "APPDOMAIN_MANAGER_*", "*_HOSTINGSTARTUPASSEMBLIES",
        "CLASSPATH", "JAVA_HOME", "*JAVA_OPTIONS", "*_OPTS", "JAVA_TOOL_OPTIONS", "MAKEFLAGS",
        "NODE_OPTIONS", "NODE_PATH", "NPM_CONFIG_*",
        "PYTHONPATH", "PYTHONHOME", "PYTHONSTARTUP", "PYTHONUSERBASE", "PYTHONWARNINGS", "PYTHONBREAKPOINT",
        "PYTHONINSPECT", "PYTHONPLATLIBDIR", "PYTHONPYCACHEPREFIX",
        "PERL5*", "PERLLIB", "RUBYOPT", "RUBYLIB", "GEM_HOME", "GEM_PATH", "BUNDLE_GEMFILE",
        "PHPRC", "PHP_INI_SCAN_DIR", "LUA_*", "GOFLAGS",
        "GIT_SSH*", "GIT_EXEC_PATH", "GIT_CONFIG*", "GIT_PROXY_COMMAND", "GIT_EXTERNAL_DIFF", "GIT_DIR",
        "GIT_TEMPLATE_DIR", "GIT_EDITOR", "GIT_PAGER", "*_ASKPASS", "EDITOR", "VISUAL", "PAGER", "BROWSER",
        "LESSOPEN", "LESSCLOSE", "_KVCTL_*",
    ];

    /// <param name="allowed">The variables that may be set although they select code.</param>
    /// <exception cref="CtlException">There are no keys, or a key cannot or must not be a
    /// variable.</exception>
    public static async Task<Dictionary<string, string>> ReadAsync(
        ClusterClient client, byte[] prefix, string[] allowed)
    {
        var comparer =
            OperatingSystem.IsWindows() ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var (variables, bytes) = (new Dictionary<string, string>(comparer), 0L);
        var pager =
            new RangePager(client, new() { Key = [.. prefix, 0], RangeEnd = KeyBytes.PrefixEnd(prefix) });
        while (await pager.NextAsync(CancellationToken.None) is { } page)
        {
            await foreach (var (key, content) in RevealAsync(client, page))
            {
                var (name, value) = (KvText.Decode(key[prefix.Length..]), KvText.Decode(content));
                bytes += key.Length + content.Length;
                var problem = FindProblem(name, value, allowed);
                problem ??=
                    bytes > BytesMax ? $"makes the environment larger than {BytesMax >> 20} MiB" : null;
                problem ??= variables.TryAdd(name, value) ? null : "differs from another key only in case";
                if (problem is not null)
                {
                    throw Refuse($"the key {KvText.Decode(key)} {problem}");
                }
            }
        }

        return variables.Count > 0
            ? variables
            : throw Refuse($"there are no keys below {KvText.Decode(prefix)}");
    }

    /// <summary>Returns null if a key can be a variable.</summary>
    public static string? FindProblem(string name, string value, string[] allowed)
    {
        if (!name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-' or ':'))
        {
            return "is not the name of a variable; use only letters, digits and the characters _ . - :";
        }

        if (value.Contains('\0', StringComparison.Ordinal) || !KvText.IsText(value))
        {
            return "has a value that is not text and cannot be a variable; move the key, or store Base64";
        }

        var selectsCode =
            Array.Exists(CodePatterns, one => FileSystemName.MatchesSimpleExpression(one, name));
        return selectsCode && !allowed.Contains(name, StringComparer.OrdinalIgnoreCase)
            ? $"can decide which code runs; if you trust all who can write it, add --allow {name}"
            : null;
    }

    /// <summary>Returns the keys with their values, which for a secret is its content.</summary>
    private static async IAsyncEnumerable<(byte[] Key, byte[] Value)> RevealAsync(
        ClusterClient client, KeyValue[] page)
    {
        foreach (var rows in page.Chunk(RowsAtOnce))
        {
            var secrets = await new SecretClient(client, CancellationToken.None).RevealAsync(rows);
            foreach (var row in rows)
            {
                yield return (row.Key, secrets.GetValueOrDefault(KvText.Decode(row.Key))?.Value ?? row.Value);
            }
        }
    }

    private static CtlException Refuse(string message) => new(ExitCode.Error, KeyText.Printable(message));
}
