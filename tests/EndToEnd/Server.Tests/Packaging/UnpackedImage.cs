using System.Text.Json.Nodes;
using Harness;

namespace ServerTests;

/// <summary>An archive for docker load, unpacked so that its programs run as in a container.</summary>
internal sealed class UnpackedImage(string folder)
{
    /// <summary>The files of all layers.</summary>
    public string Root => $"{folder}/root";

    public string[] Tags => Texts(Manifest["RepoTags"]);

    /// <summary>The files of the layers, starting with the base.</summary>
    public string[] LayerFiles => [.. Texts(Manifest["Layers"]).Select(layer => $"{folder}/{layer}")];

    public string Architecture => (string)Read((string)Manifest["Config"]!)["architecture"]!;

    public JsonNode Settings => Read((string)Manifest["Config"]!)["config"]!;

    public string[] Variables => Texts(Settings["Env"]);

    /// <summary>The program and its default arguments.</summary>
    public string[] StartCommand => [.. Texts(Settings["Entrypoint"]), .. Texts(Settings["Cmd"])];

    /// <summary>Arguments of env that run a command with the image's user, folder and variables.</summary>
    public string[] Enter =>
    [
        "-i", .. Variables, "/usr/bin/unshare", "--mount", "--mount-proc", $"--root={Root}",
        $"--wd={Settings["WorkingDir"]}", $"--setgid={Settings["User"]}", $"--setuid={Settings["User"]}",
    ];

    private JsonNode Manifest => Read("manifest.json")[0]!;

    public static async Task<UnpackedImage> FromAsync(string archive, string folder)
    {
        var image = new UnpackedImage(folder);
        Directory.CreateDirectory(image.Root);
        await Command.RunAsync("tar", "-C", folder, "-xf", archive);
        foreach (var layer in image.LayerFiles)
        {
            await Command.RunAsync("tar", "-C", image.Root, "-xf", layer);
        }

        // Every container engine provides these devices.
        await Command.RunAsync("mknod", "-m", "666", $"{image.Root}/dev/null", "c", "1", "3");
        await Command.RunAsync("mknod", "-m", "666", $"{image.Root}/dev/urandom", "c", "1", "9");
        return image;
    }

    public Task<string> RunAsync(params string[] command) =>
        Command.RunAsync("/usr/bin/env", [.. Enter, .. command]);

    private static string[] Texts(JsonNode? list) =>
        [.. (list?.AsArray() ?? []).Select(text => (string)text!)];

    private JsonNode Read(string name) => JsonNode.Parse(File.ReadAllText($"{folder}/{name}"))!;
}
