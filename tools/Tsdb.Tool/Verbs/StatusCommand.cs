using System.CommandLine;
using System.Text.Json;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Verbs;

/// <summary>A command that gets one document from a server, and shows it, or prints it as it is with <c>--json</c>.</summary>
internal static class StatusCommand
{
    public static Command Create(string name, string description, Option<Uri?> server, string path, Action<JsonElement> show)
    {
        var json = new Option<bool>("--json") { Description = "Print JSON instead of text" };
        var command = new Command(name, description) { json, server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            JsonElement status = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Get, path, cancellationToken);
            if (parsed.GetValue(json))
            {
                Console.WriteLine(status);
                return;
            }

            show(status);
        });
        return command;
    }
}
