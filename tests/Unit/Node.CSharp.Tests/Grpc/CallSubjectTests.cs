using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Node.Api.Logging;
using Xunit;

namespace Kv.Node.Tests.Grpc;

public sealed class CallSubjectTests
{
    [Fact]
    public void Keys_of_any_bytes_can_be_read_from_one_line()
    {
        var random = new Random(1);
        for (var i = 0; i < 2_000; i++)
        {
            var key = new byte[random.Next(1, 40)];
            random.NextBytes(key);
            var text = i == 0 ? "\u2028 \n \0" : i % 2 == 0 ? string.Concat(key.Select(one => (char)(one * 40))) : null;
            key = text is null ? key : Encoding.UTF8.GetBytes(text);
            var line = Describe(new PutRequest { Key = ByteString.CopyFrom(key), Value = ByteString.CopyFromUtf8("secret") });
            Assert.DoesNotContain(line, character => char.IsControl(character) || character is '\u2028' or '\u2029');
            var subject = JsonNode.Parse(line)!.AsObject();
            Assert.Single(subject);
            Assert.Equal(key, subject["key"] is { } shown
                ? Encoding.UTF8.GetBytes((string)shown!)
                : Convert.FromBase64String((string)subject["key_base64"]!));
        }
    }

    [Fact]
    public void A_long_key_is_cut_between_two_characters()
    {
        var line = Describe(new PutRequest { Key = ByteString.CopyFromUtf8("a" + new string('é', 1_000)) });
        Assert.Equal($$"""{"key_bytes":2001,"key":"a{{new string('é', 511)}}"}""", line);
    }

    [Fact]
    public void No_text_of_a_request_makes_a_line_much_longer()
    {
        var text = new string('x', 100_000);
        IMessage[] requests =
        [
            new AuthenticateRequest { Name = text },
            new AuthUserGrantRoleRequest { User = text, Role = text },
            new MemberAddRequest { PeerURLs = { text } },
            new MemberAddRequest { PeerURLs = { Enumerable.Repeat("http://a", 10_000) } },
        ];
        Assert.All(requests, request => Assert.InRange(Describe(request).Length, 1_000, 2_200));
    }

    [Fact]
    public void Of_many_operations_some_are_shown_and_the_others_counted()
    {
        var inner = new TxnRequest();
        inner.Success.Add(Enumerable.Range(0, 80).Select(i => new RequestOp { RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8($"{i}") } }));
        var txn = new TxnRequest { Success = { new RequestOp { RequestTxn = inner } }, Failure = { new RequestOp { RequestTxn = inner } } };
        var subject = JsonNode.Parse(Describe(txn))!;
        Assert.Equal((100, 60), (subject["operations"]!.AsArray().Count, (int)subject["operations_left_out"]!));
        Assert.Equal(("20", "79\0"),
            ((string?)subject["left_out"]!["key"], (string?)subject["left_out"]!["range_end"]));
    }

    [Fact]
    public void Passwords_are_left_out_and_odd_names_do_no_harm()
    {
        var request = new AuthUserAddRequest { Name = "half \ud800 a character", Password = "p", HashedPassword = "h" };
        Assert.Equal("{\"target_user\":\"half \ufffd a character\"}", Describe(request));
    }

    private static string Describe(IMessage request)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            json.WriteStartObject();
            CallSubject.Write(json, request, response: null);
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }
}
