using Kv.Node.Options;
using Xunit;

namespace Kv.Node.Tests.Options;

public sealed class UrlCredentialsTests
{
    [Theory]
    [InlineData("http://anna:p@ss@proxy:3128", "http://***@proxy:3128")]
    [InlineData("anna:secret@collector:4317", "***@collector:4317")]
    [InlineData("s3://key:se/cret@bucket/kv", "s3://***@bucket/kv")]
    [InlineData("s3://bucket/kv?endpoint=http%3A%2F%2Fanna%3Asecret%40minio", "s3://bucket/kv?endpoint=http%3A%2F%2F***%40minio")]
    [InlineData("s3://bucket/kv@home", "s3://bucket/kv@home")]
    [InlineData(@"C:\backups\kv@home", @"C:\backups\kv@home")]
    public void Only_credentials_are_masked(string text, string shown) => Assert.Equal(shown, UrlCredentials.Hide(text));
}
