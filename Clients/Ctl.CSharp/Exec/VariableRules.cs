using System.IO.Enumeration;
using System.Text;

namespace Kv.Ctl.Exec;

/// <summary>Decides whether a key may set an environment variable.</summary>
internal static class VariableRules
{
    /// <summary>Linux passes a program no longer text of the form NAME=value.</summary>
    private const int LinuxPagesMax = 32;

    private const int WindowsLengthMax = 32_767;

    /// <summary>The variables by which loaders, shells, runtimes and common tools find code to run.</summary>
    private static readonly string[] CodePatterns =
    [
        "PATH", "PATHEXT", "COMSPEC", "SYSTEMROOT", "WINDIR", "HOME", "USERPROFILE", "APPDATA", "XDG_*",
        "LD_*", "DYLD_*", "GCONV_PATH", "GLIBC_TUNABLES", "LOCPATH", "NLSPATH", "LIBPATH",
        "OPENSSL_CONF", "OPENSSL_ENGINES", "OPENSSL_MODULES", "KRB5_CONFIG",
        "SHELL", "BASH_*", "BASHOPTS", "SHELLOPTS", "IFS", "PS4", "PROMPT_COMMAND", "CDPATH", "FPATH",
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

    /// <summary>The variables that decide which servers a program trusts, or that reveal its TLS
    /// keys.</summary>
    private static readonly string[] TrustPatterns =
    [
        "SSL_CERT_FILE", "SSL_CERT_DIR", "SSLKEYLOGFILE", "CURL_CA_BUNDLE", "REQUESTS_CA_BUNDLE",
        "AWS_CA_BUNDLE", "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", "NODE_TLS_REJECT_UNAUTHORIZED",
        "NODE_EXTRA_CA_CERTS", "PYTHONHTTPSVERIFY", "PIP_CERT", "PIP_TRUSTED_HOST", "PERL_LWP_SSL_*",
        "GIT_SSL_*", "GOINSECURE", "ETCDCTL_CACERT", "ETCDCTL_INSECURE_*",
    ];

    /// <summary>Returns null if a key can be a variable.</summary>
    /// <param name="allowed">The variables that may be set although they are not ordinary settings.</param>
    public static string? FindProblem(string name, string value, string[] allowed)
    {
        if (value.Contains('\0', StringComparison.Ordinal) || !KvText.IsText(value))
        {
            return "has a value that is not text and cannot be a variable; pass its folder to --files";
        }

        if (ExceededLimit(name, value) is { } limit)
        {
            return $"is too long for a variable, which has at most {limit} on this system; pass its "
                + "folder to --files";
        }

        return PowerOf(name, value) is { } power && !allowed.Contains(name, StringComparer.OrdinalIgnoreCase)
            ? $"can decide {power}; if you trust all who can write it, add --allow {name}"
            : null;
    }

    private static string? ExceededLimit(string name, string value)
    {
        var text = $"{name}={value}";
        if (OperatingSystem.IsWindows())
        {
            return text.Length >= WindowsLengthMax ? $"{WindowsLengthMax} characters" : null;
        }

        var bytesMax = LinuxPagesMax * Environment.SystemPageSize;
        var isTooLong = OperatingSystem.IsLinux() && Encoding.UTF8.GetByteCount(text) >= bytesMax;
        return isTooLong ? $"{bytesMax >> 10} KiB" : null;
    }

    private static string? PowerOf(string name, string value)
    {
        // An interactive shell expands ENV and runs that file, but applications keep a word such as
        // "production" there.
        var namesScript = name == "ENV" && !value.All(VariableNames.IsNameCharacter);
        if (namesScript || Array.Exists(CodePatterns, Matches))
        {
            return "which code runs";
        }

        return Array.Exists(TrustPatterns, Matches) ? "whether TLS protects the program's connections" : null;

        bool Matches(string pattern) => FileSystemName.MatchesSimpleExpression(pattern, name);
    }
}
