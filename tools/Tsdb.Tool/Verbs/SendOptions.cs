using System.CommandLine;
using Tsdb.Tool.Http;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Verbs;

/// <summary>The options of the verbs that load a server.</summary>
internal sealed class SendOptions
{
    /// <summary>The timeout of a write request.</summary>
    public static readonly TimeSpan WriteTimeout = TimeSpan.FromMinutes(5);

    private readonly bool _keepsOrder;

    /// <summary>Adds the options to a verb.</summary>
    /// <param name="command">The verb.</param>
    /// <param name="keepsOrder">
    /// True to send one request at a time. Order matters even across series: it decides a field's first type, the owner of a metric name, and policies.
    /// </param>
    public SendOptions(Command command, bool keepsOrder = false)
    {
        Connections.Hidden = _keepsOrder = keepsOrder; // scripts may still pass it
        command.Options.Add(To);
        command.Options.Add(Connections);
        command.Options.Add(LinesPerRequest);
    }

    /// <summary>The server.</summary>
    public Option<Uri?> To { get; } =
        ServerOption.Create("--to", "Server URL, such as http://127.0.0.1:9201, or the URL of a write endpoint", takesParameters: true);

    /// <summary>Requests in flight.</summary>
    public Option<int> Connections { get; } = Positive("--connections", 4, "Number of concurrent requests");

    /// <summary>Lines in a request.</summary>
    public Option<int> LinesPerRequest { get; } = Positive("--lines-per-request", 5000, "Number of lines per request");

    /// <summary>An option that takes an integer of 1 or more.</summary>
    public static Option<int> Positive(string name, int defaultValue, string description)
    {
        var option = new Option<int>(name) { Description = description, DefaultValueFactory = _ => defaultValue };
        option.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0 && int.TryParse(result.Tokens[0].Value, out int value) && value < 1)
            {
                result.AddError($"{name} must be at least 1.");
            }
        });
        return option;
    }

    /// <summary>Connects to the server.</summary>
    public HttpTarget Connect(ParseResult parsed, Uri uri, SendStats stats) =>
        new(ServerConnection.Open(uri, WriteTimeout), uri, _keepsOrder ? 1 : parsed.GetValue(Connections), stats);
}
