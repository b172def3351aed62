using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Kv.Common.Options;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Provider;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Connects to a cluster. Contacts every endpoint; at least one must respond. Without a profile,
/// all that respond must belong to the same cluster. The defaults are those of etcdctl.</summary>
[Cmdlet(VerbsCommunications.Connect, "KvCluster")]
[OutputType(typeof(KvConnection))]
public sealed class ConnectKvClusterCommand : KvCommandBase
{
    private const string EndpointDefault = "127.0.0.1:2379";
    private const int RetryCountMax = 10000;
    private const int OutOfRange = -1;

    /// <summary>User name and password in a URL. They are not used, and must not appear in messages.</summary>
    private const string UserInfo = "(?<=//)[^/]*@";

    private readonly List<string> _given = [];
    private ClusterTarget _target = new([], null);
    private IdentitySource? _identity;
    private LoginChoice _login = new(Credential: null);
    private string? _pipedName;
    private Func<ulong?>? _pipedId;
    private ulong? _clusterId;
    private LocalAccess? _startedBefore;
    private bool _hasInput;

    /// <summary>Hosts, host:port pairs or URLs; or a value for -Name. By default, ETCDCTL_PROFILE, otherwise
    /// ETCDCTL_ENDPOINTS, otherwise the local cluster most recently started in this session, otherwise
    /// 127.0.0.1:2379.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("Endpoints", "ClientUrl")]
    [ArgumentCompleter(typeof(KvClusterCompleter))]
    public string[]? Endpoint { get; set; }

    /// <summary>The name of an installed, imported or local cluster, or a file from Export-KvProfile. It is never taken for a host.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(KvClusterCompleter))]
    public string? Name { get; set; }

    /// <summary>Adds the client URLs of all members to the endpoints.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter DiscoverMember { get; set; }

    /// <summary>Keeps the current default connection.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter NoDefault { get; set; }

    /// <summary>The time limit in seconds for one attempt to reach an endpoint.</summary>
    [Parameter]
    [DurationTransformation]
    [UnsetTransformation(OutOfRange)]
    public int ConnectionTimeoutSeconds { get; set; } = 3;

    /// <summary>The time limit in seconds for one operation; -TimeoutSec of a cmdlet overrides it.</summary>
    [Parameter]
    [Alias("TimeoutSec")]
    [DurationTransformation]
    [UnsetTransformation(OutOfRange)]
    public int OperationTimeoutSeconds { get; set; } = 10;

    /// <summary>The seconds to keep trying while no endpoint responds, for example because the hosts are still booting.</summary>
    [Parameter]
    [DurationTransformation]
    [UnsetTransformation(OutOfRange)]
    public int WaitSec { get; set; }

    /// <summary>The number of retries, within the time limit of the operation, for a request that reached no endpoint. This
    /// includes the first contact.</summary>
    [Parameter]
    [UnsetTransformation(OutOfRange)]
    public int MaximumRetryCount { get; set; }

    /// <summary>The seconds to wait before a retry.</summary>
    [Parameter]
    [DurationTransformation]
    [UnsetTransformation(OutOfRange)]
    public int RetryIntervalSec { get; set; } = 1;

    /// <summary>The proxy to use. By default, none.</summary>
    [Parameter]
    public Uri? Proxy { get; set; }

    /// <summary>The allowed TLS versions. By default, those of the system.</summary>
    [Parameter]
    [UnsetTransformation(SslProtocols.None)]
    public SslProtocols SslProtocol { get; set; } = SslProtocols.None;

    /// <summary>The thumbprint of the client certificate in the store My of the user or the machine. Replaces
    /// -Certificate.</summary>
    [Parameter]
    public string? CertificateThumbprint { get; set; }

    /// <summary>The client certificate with its private key, for servers that request one.</summary>
    [Parameter]
    [UnsetTransformation(null)]
    public X509Certificate2? Certificate { get; set; }

    /// <summary>The file of the client certificate, PEM or PFX. Replaces -Certificate. By default, ETCDCTL_CERT.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    public string? CertificateFile { get; set; }

    /// <summary>The private key file of -CertificateFile, if the key is not in the same file. By default, ETCDCTL_KEY.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    public string? KeyFile { get; set; }

    /// <summary>The file with the certificate authorities to trust, PEM or DER. Replaces -CACertificate. By default, that of the
    /// profile or local cluster, otherwise ETCDCTL_CACERT.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    public string? CACertificateFile { get; set; }

    /// <summary>The certificate authorities to trust, instead of the system's.</summary>
    [Parameter]
    [UnsetTransformation(null)]
    public X509Certificate2[]? CACertificate { get; set; }

    /// <summary>Accepts any server certificate. ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true has the same effect.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter SkipCertificateCheck { get; set; }

    /// <summary>The user and password to log in with. By default, ETCDCTL_USER as name:password, or as a name with
    /// ETCDCTL_PASSWORD.</summary>
    [Parameter]
    [CredentialTransformation]
    public PSCredential? Credential { get; set; }

    /// <summary>The login of a cluster that is piped from Install-KvCluster. -Credential and -Token take precedence.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [UnsetTransformation(null)]
    public PSCredential? RootCredential { get; set; }

    /// <summary>A token from the cluster, or one signed for it (--auth-token jwt), instead of -Credential. It is not
    /// renewed.</summary>
    [Parameter]
    [SecretTransformation]
    public SecureString? Token { get; set; }

    /// <summary>Logs in with the domain account that runs PowerShell, through Kerberos. The cluster's rules
    /// map the account to a user.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter UseDefaultCredentials { get; set; }

    /// <summary>The user to log in as with -Identity, for which the default is ETCDCTL_USER. With
    /// -UseDefaultCredentials, the default is the user of the first rule that matches.</summary>
    [Parameter]
    public string? User { get; set; }

    /// <summary>Where each login gets the token of this pipeline or pod, instead of a password: github,
    /// env:NAME or file:PATH. The value kerberos logs in like -UseDefaultCredentials. By default,
    /// ETCDCTL_IDENTITY.</summary>
    [Parameter]
    public string? Identity { get; set; }

    /// <summary>The audience of the token for -Identity github. By default, ETCDCTL_AUDIENCE.</summary>
    [Parameter]
    public string? Audience { get; set; }

    /// <summary>Allows sending passwords, tokens and secrets to other machines without TLS.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter AllowUnencryptedAuthentication { get; set; }

    /// <summary>Creates a drive with this name, such as kv, that shows the keys as items. An existing drive switches to this
    /// connection.</summary>
    [Parameter]
    public string? Drive { get; set; }

    /// <summary>The prefix of the keys on the drive, such as app/ or /registry. By default, the drive shows all keys.</summary>
    [Parameter]
    [KeyTransformation]
    public string? Prefix { get; set; }

    private TlsChoice Tls => new(this, _target, FullPath);

    /// <summary>Checks the arguments. Validation attributes cannot do that, because their errors end only the
    /// statement, and the script would continue with the earlier connection.</summary>
    private protected override void BeginCommand()
    {
        _startedBefore = Session.LastStarted;
        RequireValues(MyInvocation.BoundParameters.Keys.Except(CommonParameters));
        RequireRange(nameof(ConnectionTimeoutSeconds), ConnectionTimeoutSeconds, 1, Duration.WaitSecondsMax);
        RequireRange(nameof(OperationTimeoutSeconds), OperationTimeoutSeconds, 1, Duration.WaitSecondsMax);
        RequireRange(nameof(RetryIntervalSec), RetryIntervalSec, 1, Duration.WaitSecondsMax);
        RequireRange(nameof(WaitSec), WaitSec, 0, Duration.WaitSecondsMax);
        RequireRange(nameof(MaximumRetryCount), MaximumRetryCount, 0, RetryCountMax);
    }

    private protected override void ProcessItem()
    {
        _hasInput = true;
        RequireValues([nameof(CertificateFile), nameof(KeyFile)]);

        // The description of an object is not a host. The text of a key or a leader may be one.
        if (PipedItem is { } item and not (KvRow or KvLeader) && item.GetType().Namespace == typeof(KvNode).Namespace && Endpoint?.FirstOrDefault() == item.ToString())
        {
            End(new KvConnectionException(KvErrorId.EndpointInvalid, ErrorCategory.InvalidArgument, $"A {item.GetType().Name} has no endpoint. Specify the name or the URLs of the cluster."), item);
        }

        if (PipedItem is KvClusterStatus status && Endpoint?.SequenceEqual(status.Endpoint) == true && (RootCredential, Credential, Token) is (null, null, null))
        {
            (RootCredential, _identity) = (status.Source.Client.Options.Credential, status.Source.Client.Options.Identity);
        }

        (_pipedName, var findId) = FindPipedCluster();
        _pipedId = _given.Count == 0 ? findId : null;
        if (MyInvocation.BoundParameters.ContainsKey(nameof(Endpoint)))
        {
            // A piped item may lack endpoints, like a member that has not started. It selects no default.
            _given.AddRange((Endpoint ?? []).DefaultIfEmpty().Select(static text => text ?? string.Empty));
        }
    }

    private protected override void EndCommand()
    {
        if (!_hasInput)
        {
            _given.AddRange(Endpoint ?? []);
        }

        KvClient? client = null;
        try
        {
            _target = new(Name is null ? _given : [Name], null);
            CheckParameters();
            _login = SelectLogin();
            _target = FindTarget();
            var profileId = _clusterId = _target.Profile?.ClusterId ?? _pipedId?.Invoke();
            client = Open(Tls.IsRequired || _identity is not null ? "https" : "http");
            var status = new ClusterProbe(this).Ask(client);
            if (DiscoverMember)
            {
                _clusterId = profileId is null ? null : client.Cluster.Id;
                client = Discover(client);
                // Only the first endpoint is known to belong to the cluster.
                var contacts = client.Core.Members.InOrder()
                    .Select((member, at) => new Contact<MemberStatus>(member, at == 0 ? status : null, null));
                Wait(FirstContact.ChooseAsync(client.Core, [.. contacts], Stop));
            }

            var connection = new KvConnection(client, status);
            client = null;
            connection.ClusterName = _target.Name ?? _pipedName ?? KnownClusters.NameOf(Session, connection);
            MakeDrive(connection);
            Session.Add(
                connection,
                !NoDefault,
                MyInvocation.Line == ConnectionTransformationAttribute.ImplicitConnect);
            WriteObject(connection);
        }
        catch (KvException failure)
        {
            var isTypedWord = _target.Profile is null && _given.Count == 1;
            var explained = isTypedWord ? UnknownName.Explain(failure, _given[0], KnownNames) : failure;
            End(explained, Wanted().ToArray());
        }
        finally
        {
            client?.Dispose();
        }
    }

    private string KnownNames() =>
        string.Join(", ", EndOnFailure(_given[0], () => KnownClusters.Names(Session)));

    /// <summary>An installed or imported cluster has a profile. A connection and its status pass on
    /// theirs.</summary>
    private (string? Name, Func<ulong?>? FindId) FindPipedCluster()
    {
        return PipedItem switch
        {
            KvCluster cluster when cluster.Endpoint == Endpoint =>
                (cluster.Name, () => KnownClusters.IdOf(cluster.Name, cluster.Endpoint)),
            KvConnection other when other.Endpoint == Endpoint => (other.ClusterName, () => IdOf(other)),
            KvClusterStatus status when status.Endpoint == Endpoint => (null, () => IdOf(status.Source)),
            _ => (null, null),
        };

        static ulong? IdOf(KvConnection source) => source.Client.Cluster.HasProfile ? source.ClusterId : null;
    }

    private static bool IsEmpty(object? argument) => KvValue.Plain(argument) switch
    {
        null => true,
        string text => string.IsNullOrWhiteSpace(text),
        SecureString secret => secret.Length == 0,
        IList items => items.Count == 0 || items.Cast<object?>().Any(IsEmpty),
        _ => false,
    };

    private static KvConnectionException Invalid(string message) =>
        KvConnectionException.Invalid(KvErrorId.ArgumentInvalid, message);

    private void RequireValues(IEnumerable<string> parameters)
    {
        foreach (var name in parameters)
        {
            if (MyInvocation.BoundParameters.TryGetValue(name, out var value) && IsEmpty(value))
            {
                var namesCluster = name is nameof(Endpoint) or nameof(Name);
                var errorId = namesCluster ? KvErrorId.EndpointInvalid : KvErrorId.ArgumentInvalid;
                var message = $"-{name} has an empty value. Check that its variable is set, or omit it.";
                End(KvConnectionException.Invalid(errorId, message), name);
            }
        }
    }

    private void RequireRange(string name, int value, int minimum, int maximum)
    {
        if (value < minimum || value > maximum)
        {
            End(Invalid($"-{name} must be between {minimum} and {maximum}."), value);
        }
    }

    private void CheckParameters()
    {
        if (Name is not null && _given.Count > 0)
        {
            throw LoginChoice.Conflict("-Name and -Endpoint cannot be used together.");
        }

        if (Prefix is not null && Drive is null)
        {
            throw LoginChoice.Conflict("-Prefix needs -Drive.");
        }

        if (Drive?.IndexOfAny([':', ';', '~', '/', '\\', '.']) >= 0)
        {
            throw Invalid("The name of a drive cannot contain any of : ; ~ / \\ or a dot.");
        }

        if (Proxy is { IsAbsoluteUri: false })
        {
            throw Invalid("-Proxy needs a URL such as http://proxy.example:3128.");
        }
    }

    private LoginChoice SelectLogin()
    {
        var given = new LoginArguments
        {
            Credential = Credential,
            RootCredential = RootCredential,
            Token = Token,
            User = User,
            Identity = Identity,
            Audience = Audience,
            UseDefaultCredentials = UseDefaultCredentials,
            HasCertificate = (Certificate, CertificateFile, CertificateThumbprint) is not (null, null, null),
        };
        var login = LoginChoice.Select(given, Environment.GetEnvironmentVariable);
        try
        {
            _identity = login.Identity is null ? _identity : new(login.Identity, login.Audience, FullPath);
            return login;
        }
        catch (FormatException problem)
        {
            throw LoginChoice.Conflict($"Invalid -Identity or -Audience: {problem.Message}.");
        }
    }

    private void MakeDrive(KvConnection connection)
    {
        if (Drive is null)
        {
            return;
        }

        try
        {
            KvDrive.Mount(SessionState, Drive, Prefix ?? string.Empty, connection);
        }
        catch (SessionStateException exception)
        {
            connection.Dispose();
            End(exception.ErrorRecord);
        }
    }

    private ClusterTarget FindTarget()
    {
        var started = Session.LastStarted;
        if (!_hasInput)
        {
            // Start-KvNode returns nothing, and the rest of its pipeline means the cluster that it started.
            if (started is null || started == _startedBefore)
            {
                throw KvConnectionException.Invalid(
                    KvErrorId.EndpointInvalid,
                    "The pipeline is empty, so it names no cluster. Check the commands that supply it.");
            }

            if (Name is null && _given.Count == 0)
            {
                return ClusterTarget.Of(started);
            }
        }

        var resolver = new ClusterResolver(
            Environment.GetEnvironmentVariable,
            text => ClusterProfile.IsPath(text)
                ? KnownClusters.Read(FullPath(text))
                : KnownClusters.Find(Session, text));
        return resolver.Resolve(Name, _given, started) ?? resolver.Hosts([EndpointDefault]);
    }

    private IEnumerable<string> Wanted() =>
        _target.Endpoints.SelectMany(static t => t.Split(','))
            .Select(static t => t.Contains("@") ? Regex.Replace(t.Trim(), UserInfo, "") : t.Trim())
            .Where(static t => t.Length > 0).Distinct(StringComparer.OrdinalIgnoreCase);

    /// <param name="scheme">The scheme of the endpoints that have none.</param>
    private KvClient Open(string scheme) =>
        Open([.. Wanted().DefaultIfEmpty(string.Empty).Select(text => KvEndpoint.Parse(text, scheme))]);

    private KvClient Open(KvEndpoint[] endpoints)
    {
        if (endpoints.Any(static endpoint => endpoint.IsTls))
        {
            ServerTrust.Prepare();
        }

        var options = Options(endpoints);
        options.Endpoints.ToList().ForEach(options.RequirePrivate);
        return new KvClient(options);
    }

    private KvClientOptions Options(IEnumerable<KvEndpoint> endpoints) => new()
    {
        Endpoints = [.. endpoints],
        ClusterId = _clusterId,
        ConnectTimeout = TimeSpan.FromSeconds(ConnectionTimeoutSeconds),
        OperationTimeout = TimeSpan.FromSeconds(OperationTimeoutSeconds),
        RetryCount = MaximumRetryCount,
        RetryInterval = TimeSpan.FromSeconds(RetryIntervalSec),
        Proxy = Proxy,
        SslProtocols = SslProtocol,
        ClientIdentity = Tls.ReadIdentity(),
        AuthorityFile = Tls.AuthorityFile,
        Authorities = Tls.ReadAuthorities(),
        SkipCertificateCheck = Tls.SkipsCheck,
        Token = _login.Token,
        Identity = _identity,
        Credential = _login.Credential,
        AllowsUnencryptedLogin = AllowUnencryptedAuthentication,
    };

    private KvClient Discover(KvClient client)
    {
        var wider = Open(new ClusterProbe(this).FindEndpoints(client));
        client.Dispose();
        return wider;
    }
}
