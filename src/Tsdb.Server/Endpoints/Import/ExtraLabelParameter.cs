using Tsdb.Model.Labels;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Import;

/// <summary>The parameter <c>extra_label=name=value</c>, which gives each imported series a label.</summary>
internal static class ExtraLabelParameter
{
    /// <summary>For the API document.</summary>
    public static DocumentedParameter Documented { get; } = new(
        "extra_label", "A label for each series, as name=value; it takes the place of its own of that name.")
    {
        IsRepeatable = true,
    };

    /// <summary>Parses the labels. For duplicate names, the last one wins.</summary>
    /// <exception cref="RequestException">A label has no name.</exception>
    public static IReadOnlyList<Label> Read(HttpRequest request)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string? text in request.Query["extra_label"])
        {
            int equals = text!.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0)
            {
                throw RequestException.InvalidParameter("extra_label", $"it is \"{text}\", but must be name=value");
            }

            labels[text[..equals]] = text[(equals + 1)..];
        }

        return [.. labels.Select(label => new Label(label.Key, label.Value))];
    }
}
