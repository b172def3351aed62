// A place where every cmdlet can really run. Every endpoint, including the default one, is a fake gateway,
// kvnode is a script that fails, and the service cmdlets get -WhatIf. Sessions are never opened.

using System.Collections;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

/// <summary>The tests that use a sandbox run alone, because it changes environment variables.</summary>
[CollectionDefinition(nameof(Sandbox), DisableParallelization = true)]
public sealed class SandboxCollection;

public sealed partial class Sandbox : IAsyncLifetime
{
    /// <summary>A part of the request for the changes after the only one.</summary>
    internal const string LaterChanges = "\"min_revision\":\"2\"";

    private const string LockKey = "eC8x";
    private const string LockPrefix = "eC8=";
    private const string LockRow = $$"""{"key":"{{LockKey}}","create_revision":"4","lease":"1"}""";
    private const string LockRead = $$"""{"response_range":{"kvs":[{{LockRow}}] } }""";

    private const string Row =
        """{"key":"eA==","create_revision":"4","mod_revision":"4","version":"1","value":"eA=="}""";

    private readonly string _folder = Directory.CreateDirectory(TestPaths.NewFolder()).FullName;
    private readonly string _programLog = TestPaths.NewFolder() + ".log";
    private readonly Dictionary<string, string?> _environment = [];
    private readonly Shell _shell = new();
    private readonly FakeGateway _gateway;

    public Sandbox()
    {
        _gateway = new FakeGateway(Answer);
        var program = FakeProgram.Create($"echo \"$@\" >> '{_programLog}'; exit 1");
        (string, string)[] variables =
            [("ETCDCTL_ENDPOINTS", _gateway.Url), ("KV_CLUSTER_HOME", _folder), ("KVNODE", program)];
        foreach (var (name, value) in variables)
        {
            _environment[name] = Environment.GetEnvironmentVariable(name);
            Environment.SetEnvironmentVariable(name, value);
        }

        _shell.Runspace.SessionStateProxy.Path.SetLocation(_folder);
    }

    /// <summary>The statement that calls a cmdlet with the arguments in $a, without prompts.</summary>
    public static string Call(CmdletInfo command) => command.Name + " @a"
        + (command.Noun.Contains("Service") && command.Parameters.ContainsKey("WhatIf") ? " -WhatIf"
            : command.Parameters.ContainsKey("Confirm") ? " -Confirm:$false"
            : string.Empty);

    public static IEnumerable<CommandParameterInfo> Own(CommandParameterSetInfo set) =>
        set.Parameters.Where(static p => !Commands.Common.Contains(p.Name));

    /// <summary>If set, the gateway answers every request with it.</summary>
    internal FakeReply? Refusal { get; set; }

    internal bool HasRequests => !_gateway.Requests.IsEmpty;

    internal void ForgetRequests() => _gateway.Requests.Clear();

    internal ShellResult Run(string script, params object?[] arguments) => _shell.Run(script, arguments);

    /// <summary>Returns to the initial state: one connection, one stopped cluster and one file.</summary>
    public void Reset()
    {
        _shell.Run("Get-KvConnection | Disconnect-KvCluster").WithoutErrors();
        Array.ForEach(Directory.GetDirectories(_folder), static folder => Directory.Delete(folder, true));
        Array.ForEach(Directory.GetFiles(_folder), File.Delete);
        File.WriteAllText(Path.Combine(_folder, "keys.json"), """{"x":1}""");
        _shell.Run("Connect-KvCluster $a; $nodes = New-KvCluster x -Count 1", _gateway.Url).WithoutErrors();
    }

    /// <summary>Valid arguments for the parameters that a set needs.</summary>
    public Hashtable Arguments(CommandParameterSetInfo set) =>
        new(Own(set).Where(IsNeeded).ToDictionary(static p => p.Name, Sample));

    /// <summary>Runs a script from the initial state, and describes all its effects, one per line.</summary>
    /// <param name="script">The script.</param>
    /// <param name="set">The parameter set whose arguments the script gets as $a.</param>
    /// <param name="parameter">The parameter to leave out of $a. The script gets a sample for it as
    /// $b.</param>
    public string Effects(string script, CommandParameterSetInfo set, CommandParameterInfo parameter)
    {
        Reset();
        var arguments = Arguments(set);
        arguments.Remove(parameter.Name);
        var sample = Sample(parameter);
        _gateway.Requests.Clear();
        File.WriteAllText(_programLog, string.Empty);
        var shown = _shell.Host.Console.Text.Length;

        var result = _shell.Run($"try {{ {script} }} catch {{ $_ }}", arguments, sample);
        var output = result.Output.Select(static item => item?.BaseObject).ToList();
        IEnumerable<string>[] effects =
        [
            result.Errors.Concat(output.OfType<ErrorRecord>()).Select(Describe),
            output.Where(static item => item is not ErrorRecord).Select(Describe),
            result.Warnings.Select(static text => $"warning {text}"),
            [$"host {_shell.Host.Console.Text[shown..]}"],
            _gateway.Requests.Select(static r => $"request {r.Path} {r.Body}").Distinct().Order(),
            File.ReadAllLines(_programLog).Select(static line => $"kvnode {line}"),
            Directory.GetFiles(_folder, "*", SearchOption.AllDirectories).Order()
                .Select(static f => $"file {f}"),
        ];
        return Varying().Replace(string.Join("\n", effects.SelectMany(static lines => lines)), "#");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _shell.Run("Get-KvConnection | Disconnect-KvCluster");
        await _gateway.DisposeAsync();
        _shell.Dispose();
        foreach (var (name, value) in _environment)
        {
            Environment.SetEnvironmentVariable(name, value);
        }
    }

    /// <summary>A valid argument for the parameter.</summary>
    public object Sample(CommandParameterInfo parameter)
    {
        var type = parameter.ParameterType.GetElementType() ?? parameter.ParameterType;
        if (type == typeof(KvAlarm) || type == typeof(KvService))
        {
            // No cmdlet returns these in the sandbox.
            return type == typeof(KvAlarm)
                ? new KvAlarm(new(MemberId: 2, Alarm: "NOSPACE"), "x")
                : new KvService("x", "program", "settings");
        }

        if (type == typeof(KvPermission))
        {
            return new KvPermission("x", new() { Key = [.. "x"u8] });
        }

        return _shell.Run(type.Name switch
        {
            "String" or "PSObject" or "Object" => parameter.Name switch
            {
                "Endpoint" or "Registry" or "Discovery" or "Url" or "PeerUrl" => $"'{_gateway.Url}'",
                "Path" or "LiteralPath" => "'keys.json'",
                "HostName" => "'127.0.0.1'",
                "Destination" or "DataDirectory" => "'y'",
                _ => "'x'",
            },
            "Int32" or "Int64" or "UInt64" => "1",
            "TimeSpan" => "60",
            "DateTime" => "[datetime]::new(2026, 1, 2)",
            "SwitchParameter" => "$true",
            "ScriptBlock" => "{ $true }",
            "SecureString" => "[Net.NetworkCredential]::new('x', 'x').SecurePassword",
            "PSCredential" => "[pscredential]::new('x', [Net.NetworkCredential]::new('x', 'x').SecurePassword)",
            "PSSession" => "[Management.Automation.Runspaces.PSSession]::Create("
                + "[runspacefactory]::CreateRunspace([Management.Automation.Runspaces.NamedPipeConnectionInfo]::new('unused')), 'test', $null)",
            nameof(KvConnection) => "Get-KvConnection -Default",
            nameof(KvNode) => "$nodes",
            nameof(KvRow) or nameof(KvKey) => "Get-KvKey x",
            nameof(KvChangeSet) => "Get-KvChange x",
            nameof(KvOperation) => "New-KvOperation Get x",
            nameof(KvMember) => "Get-KvMember",
            nameof(KvLock) => "Lock-KvResource x",
            nameof(KvLockClaim) => "Get-KvLock x",
            nameof(KvCandidacy) => "Enter-KvElection x",
            _ when type == typeof(KvOperationType) => "'Put'",
            _ when type == typeof(DateTime?) => "[datetime]::new(2026, 1, 2)",
            _ when type.IsEnum => $"'{Enum.GetNames(type)[0]}'",
            _ => throw new NotSupportedException($"Add a sample of {type} for -{parameter.Name}."),
        }).WithoutErrors().Single<object>();
    }

    private static bool IsNeeded(CommandParameterInfo parameter) =>
        parameter.IsMandatory
        || parameter.Name is "Endpoint" or "Registry" or "DurationSeconds" or "Operation"
        || parameter.ParameterType == typeof(KvConnection);

    private static string Describe(object? item) => item is ErrorRecord error
        ? $"error {error.FullyQualifiedErrorId}: {error}"
        : $"output {item?.GetType().Name} {item}";

    /// <summary>Ports, random ids, and the connection in a path. Also, in base64, the values of locks, which
    /// contain the time, and the random keys of Measure-KvPerformance.</summary>
    [GeneratedRegex("(a3YtbG9j|a3YtbWVh)[^\"]*|%kv[0-9]+|[0-9a-f]{8,}|[0-9]{4,}")]
    private static partial Regex Varying();

    /// <summary>Refuses all other requests, which also ends the cmdlets that would wait.</summary>
    private FakeReply Answer(FakeRequest request) => request.Path switch
    {
        _ when Refusal is { } refusal => refusal,
        "/v3/maintenance/status" or "/v3/maintenance/alarm" or "/v3/lease/revoke" => FakeGateway.Healthy(request),
        "/v3/kv/range" when request.Body.Contains(LockPrefix, StringComparison.Ordinal)
            || request.Body.Contains(LockKey, StringComparison.Ordinal) =>
            Reply($$""" "kvs":[{{LockRow}}],"count":"1" """),
        "/v3/kv/range" => Reply($$""" "kvs":[{{Row}}],"count":"1" """),
        "/v3/changes/list" when request.Body.Contains(LaterChanges, StringComparison.Ordinal) =>
            Reply(""" "changes":[] """),
        "/v3/changes/list" => Reply($$""" "changes":[{"revision":"1","events":[{"kv":{{Row}} }] }] """),
        "/v3/lease/grant" => Reply(""" "ID":"1","TTL":"600" """),
        "/v3/kv/txn" when request.Body.Contains(LockKey, StringComparison.Ordinal) =>
            Reply($""" "responses":[{LockRead},{LockRead}] """),
        "/v3/cluster/member/list" => Reply($$""" "members":[{"ID":"2","name":"x","clientURLs":["{{_gateway.Url}}"]}] """),
        _ => FakeReply.Error(403, 7, "etcdserver: permission denied"),
    };

    private static FakeReply Reply(string fields) => FakeReply.Json($"{{{FakeGateway.Header},{fields}}}");
}
