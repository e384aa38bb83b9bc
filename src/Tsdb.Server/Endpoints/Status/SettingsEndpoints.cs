using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/config</c> and <c>/api/v1/status/flags</c>: the effective settings, as YAML and by option name.</summary>
internal sealed class SettingsEndpoints(IClusterHost cluster) : IEndpoint
{
    private static readonly JsonSerializerOptions Quoted = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private IEnumerable<(Setting Setting, IReadOnlyList<string> Values)> Shown =>
        cluster.Options.InEffect.Select(entry => entry.Setting.IsSecret ? (entry.Setting, ["<secret>"]) : entry);

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/v1/status/config", HandleConfigAsync)
            .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
            .Documented("Status", "Tells the settings in effect", "As YAML, in the sections of a configuration file.");
        routes.MapGet("/api/v1/status/flags", HandleFlagsAsync)
            .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
            .Documented(
                "Status", "Tells the settings in effect by option", "As a map from the command line's options, without dashes in front, to their values.");
    }

    private Task HandleConfigAsync(HttpContext context)
    {
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"yaml\":"u8);
        output.Text(Yaml());
        output.Raw("}"u8);
        return Envelope.EndAsync(context, output, [], []);
    }

    private Task HandleFlagsAsync(HttpContext context)
    {
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{"u8);
        bool isFirst = true;
        foreach ((Setting setting, IReadOnlyList<string> values) in Shown)
        {
            output.Raw(isFirst ? ""u8 : ","u8);
            output.Text(setting.Option.TrimStart('-'));
            output.Raw(":"u8);
            output.Text(string.Join(',', values));
            isFirst = false;
        }

        output.Raw("}"u8);
        return Envelope.EndAsync(context, output, [], []);
    }

    // Any JSON string is a valid YAML string.
    private string Yaml()
    {
        var yaml = new StringBuilder("global: {}\n").Append(Setting.Section).Append(":\n");
        foreach (IGrouping<string, (Setting Setting, IReadOnlyList<string> Values)> section in
            Shown.GroupBy(entry => entry.Setting.Key.Contains(':', StringComparison.Ordinal) ? entry.Setting.Key.Split(':')[0] : ""))
        {
            string indent = section.Key.Length == 0 ? "  " : "    ";
            if (section.Key.Length > 0)
            {
                yaml.Append("  ").Append(section.Key).Append(":\n");
            }

            foreach ((Setting setting, IReadOnlyList<string> values) in section)
            {
                yaml.Append(indent).Append(setting.Key[(setting.Key.IndexOf(':', StringComparison.Ordinal) + 1)..]).Append(": ");
                yaml.Append(setting.IsRepeatable ? JsonSerializer.Serialize(values, Quoted) : JsonSerializer.Serialize(values[0], Quoted)).Append('\n');
            }
        }

        return yaml.ToString();
    }
}
