using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Bench.Http2;
using Harness;
using Kv.Common.Protos;

namespace Bench.Servers;

internal enum Login
{
    /// <summary>No TLS either.</summary>
    None,
    Password,
    Certificate,

    /// <summary>As <see cref="Certificate"/>, but Kv also gets certificate files instead of a key.</summary>
    CertificateFiles,
}

/// <summary>TLS on both ports, and a user other than root. Kv gets a cluster key, and etcd certificates with the same kind of key.</summary>
internal sealed class Security
{
    public const string User = "app";
    public const string Password = "secret";

    private readonly Issued? _user;

    public Security(string program, string folder, Login login)
    {
        var isKv = Path.GetFileName(program) == "kvnode";
        Ctl = Path.Combine(Path.GetDirectoryName(program)!, isKv ? "kvctl" : "etcdctl");
        if (isKv && login != Login.CertificateFiles)
        {
            Run(program, "cluster-key", $"{folder}/kv.key");
            Run("env", "-C", folder, program, "cluster-key", "client", "kv.key", "--user", User);
            (AuthorityFile, _user) = ($"{folder}/ca.crt", new($"{folder}/{User}.crt", $"{folder}/{User}.key", ""));
            ServerFlags = ["--cluster-key-file", $"{folder}/kv.key"];
        }
        else
        {
            using var authority = new TestCertificates(folder);
            var node = authority.IssueNode("node");
            (AuthorityFile, _user) = (authority.AuthorityFile, authority.Issue(User, User, []));
            ServerFlags = TestCertificates.Flags(node.Certificate, node.Key, AuthorityFile);
            // With the flags for clients' certificates, etcd refuses clients that have none.
            ServerFlags = login != Login.Password ? ServerFlags : [.. ServerFlags[..4], .. ServerFlags[7..]];
        }

        _user = login != Login.Password ? _user : null;
    }

    /// <summary>The system's own command-line client.</summary>
    public string Ctl { get; }

    public string AuthorityFile { get; }

    public string[] ServerFlags { get; }

    public static string Run(string program, params string[] arguments) => Command.RunAsync(program, arguments).GetAwaiter().GetResult();

    public string[] CtlFlags(Server server) =>
        [$"--endpoints=https://{server.Client}", $"--cacert={AuthorityFile}", .. _user is null ? [] : new[] { $"--cert={_user.Certificate}", $"--key={_user.Key}" }];

    public SecureEndPoint AddressOf(int port) => new(port)
    {
        Certificate = _user is null ? null : SslStreamCertificateContext.Create(_user.Load(), new X509Certificate2Collection(), offline: true),
    };

    public void EnableLogins(IReadOnlyList<Server> members)
    {
        string[] commands =
        [
            $"user add root:{Password}", $"user add {User}:{Password}", "role add keys", "role grant-permission keys readwrite 0 ~",
            $"user grant-role {User} keys", "auth enable",
        ];
        Array.ForEach(commands, command => Run(Ctl, [.. CtlFlags(members[0]), .. command.Split(' ')]));
        LogIn(members, User);
    }

    /// <summary>Selects the user of later calls, unless they have a certificate.</summary>
    public void LogIn(IReadOnlyList<Server> members, string user)
    {
        using var poller = new Poller();
        foreach (var address in members.Select(member => (SecureEndPoint)member.Client).Where(_ => _user is null))
        {
            var request = new AuthenticateRequest { Name = user, Password = Password };
            address.Token = BlockingCall.Ask(poller, poller.Connect(address), Paths.Authenticate, request, AuthenticateResponse.Parser).Token;
        }
    }
}
