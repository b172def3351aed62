using System.Management.Automation;
using System.Net;
using Kv.PowerShell.Commands;
using Kv.PowerShell.Errors;

namespace PSModule.Tests.Connections;

/// <summary>The tables omit the prefix ETCDCTL_ of variables.</summary>
public sealed class LoginChoiceTests
{
    [Theory]
    [InlineData("", "", "none")]
    [InlineData("", "USER=anna", "none")]
    [InlineData("", "USER=anna:", "none")]
    [InlineData("", "USER=anna:a:b PASSWORD=other", "anna a:b")]
    [InlineData("", "USER=anna PASSWORD=secret", "anna secret")]
    [InlineData("", "USER=anna PASSWORD=\t", "anna \t")]
    [InlineData("Credential=bob RootCredential=root", "USER=anna:secret", "bob given")]
    [InlineData("RootCredential=root", "USER=anna:secret", "root given")]
    [InlineData("Token=t RootCredential=root", "USER=anna:secret", "token")]
    [InlineData("Identity=env:A User=ci", "USER=anna:secret IDENTITY=env:B", "ci env:A")]
    [InlineData("Identity=env:A RootCredential=root", "USER=anna:secret", "anna env:A")]
    [InlineData("Identity=env:A Certificate=c", "USER=ci IDENTITY=env:B", "ci env:A")]
    [InlineData("Audience=kv", "USER=ci IDENTITY=github AUDIENCE=other", "ci github kv")]
    [InlineData("", "USER=ci IDENTITY=github AUDIENCE=kv", "ci github kv")]
    [InlineData("", "USER=ci IDENTITY=\t", "none")]
    [InlineData("", "USER=anna PASSWORD=secret IDENTITY=env:B", "anna secret")]
    [InlineData("", "USER=anna:secret IDENTITY=env:B", "anna secret")]
    [InlineData("User=ci", "USER=anna:secret IDENTITY=env:B", "ci env:B")]
    [InlineData("Credential=bob", "USER=ci IDENTITY=env:B", "bob given")]
    [InlineData("Token=t", "USER=ci IDENTITY=env:B", "token")]
    [InlineData("Certificate=c", "USER=ci IDENTITY=env:B", "none")]
    [InlineData("Certificate=c User=ci", "IDENTITY=env:B", "ci env:B")]
    [InlineData("Certificate=c", "USER=anna:secret", "anna secret")]
    [InlineData("", "CERT=c IDENTITY=env:B", "none")]
    [InlineData("", "CERT=c USER=ci IDENTITY=env:B", "ci env:B")]
    [InlineData("UseDefaultCredentials=true RootCredential=root", "USER=anna:secret", "kerberos")]
    [InlineData("UseDefaultCredentials=true User=ops", "IDENTITY=env:B", "ops kerberos")]
    [InlineData("", "IDENTITY=kerberos", "kerberos")]
    [InlineData("Credential=bob", "IDENTITY=kerberos", "bob given")]
    public void Arguments_and_variables_select_one_login(string arguments, string variables, string expected)
    {
        var login = Select(arguments, variables);
        var user = login.Credential?.GetNetworkCredential();
        string?[] parts =
        [
            login.Token is null ? null : "token",
            user?.UserName, user?.Password, login.Identity, login.Audience,
        ];
        var actual = parts.Where(static part => !string.IsNullOrEmpty(part)).DefaultIfEmpty("none");
        Assert.Equal(expected, string.Join(' ', actual));
    }

    [Theory]
    [InlineData("Credential=bob Token=t", "", "-Credential and -Token cannot")]
    [InlineData("Identity=env:A Credential=bob", "", "-Identity cannot")]
    [InlineData("Identity=env:A Token=t", "", "-Identity cannot")]
    [InlineData("Identity=env:A", "", "-Identity needs -User")]
    [InlineData("", "IDENTITY=env:B", "-Identity needs -User")]
    [InlineData("User=ci", "PASSWORD=secret", "-User and -Audience need -Identity")]
    [InlineData("Audience=kv", "", "-User and -Audience need -Identity")]
    [InlineData("User=ci Credential=bob", "IDENTITY=env:B", "-User and -Audience need -Identity")]
    [InlineData("UseDefaultCredentials=true Credential=bob", "", "-UseDefaultCredentials cannot")]
    public void A_contradictory_or_incomplete_login_fails(string arguments, string variables, string message)
    {
        var failure = Assert.Throws<KvConnectionException>(() => Select(arguments, variables));
        Assert.Equal(KvErrorId.ParameterConflict, failure.ErrorId);
        Assert.StartsWith(message, failure.Message, StringComparison.Ordinal);
    }

    private static LoginChoice Select(string arguments, string variables)
    {
        var given = new LoginArguments
        {
            Credential = Credential(Find(arguments, "Credential")),
            RootCredential = Credential(Find(arguments, "RootCredential")),
            Token = Credential(Find(arguments, "Token"))?.Password,
            User = Find(arguments, "User"),
            Identity = Find(arguments, "Identity"),
            Audience = Find(arguments, "Audience"),
            UseDefaultCredentials = Find(arguments, "UseDefaultCredentials") is not null,
            HasCertificate = Find(arguments, "Certificate") is not null,
        };
        return LoginChoice.Select(given, name => Find(variables, name["ETCDCTL_".Length..]));
    }

    private static PSCredential? Credential(string? user) =>
        user is null ? null : new(user, new NetworkCredential(user, "given").SecurePassword);

    private static string? Find(string pairs, string name) =>
        pairs.Split(' ').Select(static pair => pair.Split('=')).FirstOrDefault(pair => pair[0] == name)?[1];
}
