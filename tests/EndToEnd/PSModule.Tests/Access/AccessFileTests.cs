using System.Text;
using Kv.PowerShell.Access;
using Kv.PowerShell.Commands;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Access;

public sealed class AccessFileTests
{
    private const string Plain = """
        roles:
          admin:
            read:
            - "*"
          idle: {}
          shop:
            read:
            - config/limit
            - "log*"
            readwrite:
            - from: a
              to: m
            - key: odd/
            - shop/
        users:
          anna: [admin, shop]
          ben: []
          root: [root]

        """;

    [Fact]
    public void A_file_is_written_as_a_person_would_write_it()
    {
        using var text = new StringWriter();
        AccessFileWriter.Write(text, Read(Plain));
        Assert.Equal(Plain.ReplaceLineEndings(), text.ToString());
    }

    [Fact]
    public void Short_forms_and_the_encoding_of_Windows_give_the_same_result()
    {
        const string Typed = """
            users: { root: root, ben: , anna: [shop, admin] }  # before the roles
            roles:
              root:
              idle:
              admin: { read: '*' }
              shop:
                read: [log*, config/limit, shop/]
                write: [{ prefix: shop/ }]
                readwrite: [{ key: odd/ }, { to: m, from: a }]
            """;
        Assert.Empty(new AccessPlan(
            Read(Plain), Read(Typed.ReplaceLineEndings("\r\n"), Encoding.Unicode), true).Steps);
    }

    [Theory]
    [InlineData("user:\n  anna: []", "line 1: the file has 'user:'")]
    [InlineData("users:\n  anna: [shpo]", "line 2: the role 'shpo' is not listed")]
    [InlineData("users:\n  anna: []\n  anna: []", "line 3: 'anna' is listed twice")]
    [InlineData("users:\n  - anna", "line 1: each entry of 'users' is a name with a colon")]
    [InlineData("users:\n  anna:\n    password: p", "line 2: the user 'anna' needs a list of roles")]
    [InlineData("users:\n  'anna ': []", "line 2: the name 'anna ' begins or ends with a space")]
    [InlineData("roles:\n  r: [shop/]", "line 2: the role 'r' can only have 'read:'")]
    [InlineData("roles:\n  r:\n    read: [a/*/b]", "line 3: a permission cannot cover a pattern")]
    [InlineData("roles:\n  r:\n    read: ['']", "line 3: expected a key")]
    [InlineData("roles:\n  r:\n    read:\n    - *", "Put a * in quotes")]
    [InlineData("roles:\n  r:\n    read: [{ from: b, to: a }]", "line 3: 'to' must come after 'from'")]
    [InlineData("roles:\n  r:\n    read: [{ to: a }]", "line 3: a permission has 'key'")]
    [InlineData("roles:\n  root:\n    read: a", "line 2: the role root always has all permissions")]
    [InlineData("roles:\n  r:\n    read: shop/, billing/", "line 3: 'shop/, billing/' has a comma")]
    [InlineData("roles:\n  r:\n    read:\n    - shop/\n      billing/", "looks like a broken list")]
    [InlineData("roles:\n  r:\n    read:\n      -shop/", "'-shop/' looks like a broken list")]
    [InlineData("roles:\n  r:\n    read: [\u201Cshop/\u201D]", "has typographic quotes")]
    [InlineData("roles:\n  r:\n    read:\n    - prefix: a, b", "line 4: 'a, b' has a comma")]
    [InlineData("users:\n  \u201Canna\u201D: []", "has typographic quotes")]
    [InlineData("users:\n  anna: []\n  Anna: []", "line 3: 'Anna' and 'anna' differ only in case")]
    [InlineData("roles:\n  Root: {}", "line 2: 'Root' and 'root' differ only in case")]
    public void An_error_names_its_line(string text, string error) =>
        Assert.Contains(
            error, Assert.Throws<KvValueException>(() => Read(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Quotes_mark_a_key_that_is_meant_and_an_export_keeps_them()
    {
        var policy = Read("roles: { r: { read: ['a, b', 'c d/', '-e', { key: 'f g/' }] } }");
        using var text = new StringWriter();
        AccessFileWriter.Write(text, policy);

        Assert.Equal(4, policy.Roles["r"].Count);
        Assert.Empty(new AccessPlan(policy, Read(text.ToString()), deletes: true).Steps);
    }

    [Fact]
    public void A_name_may_not_differ_only_in_case_from_a_stored_one() => Assert.Contains(
        "'Anna' and 'anna' differ only in case",
        Assert.Throws<KvValueException>(
            () => Read("users: { Anna: [] }", current: Read("users: { anna: [] }")))
            .Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("roles: { shop: { read: shop/ } }", "Write on 'shop/' for role 'shop'")]
    [InlineData("users: { anna: [] }", "role 'shop' for user 'anna'")]
    [InlineData("users: { ben: [] }", "")]
    public void Only_Delete_may_withdraw_a_grant_from_a_listed_role_or_user(string file, string withdrawn)
    {
        var current = Read("roles: { shop: { readwrite: shop/ } }\nusers: { anna: [shop] }");

        Assert.Equal(withdrawn, string.Join(", ", Plan(deletes: false).FindKeptWithdrawals()));
        Assert.Empty(Plan(deletes: true).FindKeptWithdrawals());

        AccessPlan Plan(bool deletes) => new(current, Read(file), deletes);
    }

    [Fact]
    public void All_errors_are_reported_at_once() => Assert.Matches(
        "(?s)line 2: .*line 5: ",
        Assert.Throws<KvValueException>(() => Read("users:\n  anna: [x]\nroles:\n  r:\n    raed: a"))
            .Message);

    [Theory]
    [InlineData("users: { boss: [root] }", false, "boss", null)]
    [InlineData("users: { root: [root] }", false, "boss", null)]
    [InlineData("users: { root: [root] }", true, "root", null)]
    [InlineData("users: { root: [root] }", true, "boss", "'boss' would lose the role root")]
    [InlineData("users: { root: [root], boss: [] }", true, "boss", "'boss' would lose the role root")]
    [InlineData("users: { boss: [root] }", true, "boss", "no user root")]
    [InlineData("users: { boss: [root], root: [] }", true, "boss", "no user root")]
    [InlineData("", true, "root", "no user root")]
    public void A_sync_must_leave_root_and_its_caller_in_charge(
        string file, bool deletes, string caller, string? refusal)
    {
        var lockout = new AccessPlan(Read("users: { root: [root], boss: [root] }"), Read(file), deletes)
            .FindLockout(new(caller, IsChecked: true, IsOnEtcd: false));
        Assert.Equal(refusal is null, lockout is null);
        Assert.Contains(refusal ?? "", lockout ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void A_sync_grants_before_it_revokes()
    {
        var current =
            Read("roles: { old: { read: a/ }, both: { write: b/ } }\nusers: { anna: [old], gone: [] }");
        var wanted = Read("roles: { new: { read: a/ }, both: { read: b/ } }\nusers: { anna: [new] }");
        Assert.Equal(
            [
                "+Read on 'b/' for role 'both' (ReadWrite)", "+role 'new' (None)",
                "+Read on 'a/' for role 'new' (Read)", "+role 'new' for user 'anna' (None)",
                "-role 'old' for user 'anna' (None)", "-user 'gone' (None)",
                "-Write on 'b/' for role 'both' (Read)", "-role 'old' (None)",
            ],
            new AccessPlan(current, wanted, deletes: true)
                .Steps.Select(step => $"{(step.Adds ? '+' : '-')}{step} ({step.Result})"));
    }

    private static AccessPolicy Read(string text, Encoding? encoding = null, AccessPolicy? current = null)
    {
        var path = Path.Combine(Directory.CreateDirectory(TestPaths.NewFolder()).FullName, "access.yaml");
        File.WriteAllText(path, text, encoding ?? Encoding.UTF8);
        return new AccessFileReader(current ?? new(), deletes: true).Read(path);
    }
}
