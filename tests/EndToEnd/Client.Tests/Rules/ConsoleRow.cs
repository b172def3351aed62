using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Kv.Client.Tests.Rules;

/// <summary>An order of the console, which is previewed and then applied, as by its pages.</summary>
internal sealed record ConsoleRow(string Text, Effect Effect, Func<Scene, object> Order)
    : Row("console", Text, Effect)
{
    public override string Command => Regex.Match(Text, "Action = \"(\\w+)\"").Groups[1].Value;

    public override async Task<Reply> RunAsync(RuleCluster cluster, Scene scene, Trial trial)
    {
        using var http = new HttpClient { BaseAddress = new(cluster.Url), Timeout = Eventually.TimeLimit };
        var login = await PostAsync(
            "/v3/auth/authenticate", new() { ["name"] = trial.User, ["password"] = RuleCluster.Password });
        http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", (string)login["token"]!);
        var order = JsonSerializer.SerializeToNode(Order(scene), JsonSerializerOptions.Web)!.AsObject();
        var preview = await PostAsync("/console/api/preview", order);
        if (preview["message"] is { } refusal)
        {
            return new((string?)refusal);
        }

        await (trial.BeforeWrite?.Invoke(scene) ?? Task.CompletedTask);
        order["approval"] = new JsonObject
        {
            ["id"] = Convert.ToBase64String(Guid.NewGuid().ToByteArray()),
            ["revision"] = (long)preview["revision"]!,
            ["count"] = (long)preview["added"]! + (long)preview["changed"]! + (long)preview["deleted"]!,
        };
        http.DefaultRequestHeaders.Add("kv-comment", trial.HasComment ? Scene.Comment : "");
        var outcome = await PostAsync("/console/api/apply", order);
        return new((string?)(outcome["message"] ?? outcome["conflict"]));

        async Task<JsonObject> PostAsync(string path, JsonObject body)
        {
            using var content = new StringContent(body.ToJsonString(), null, "application/json");
            using var response = await http.PostAsync(new Uri(path, UriKind.Relative), content);
            return (await response.Content.ReadFromJsonAsync<JsonObject>())!;
        }
    }
}
