using Microsoft.Extensions.Primitives;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Labels;

namespace Tsdb.AspNetCore.Endpoints;

/// <summary>The <c>extra_label=name=value</c> parameter, which adds a label to every written series.</summary>
internal static class ExtraLabelParameter
{
    /// <summary>The OpenAPI description.</summary>
    public static DocumentedParameter Documented { get; } = new(
        "extra_label", "A label to add to every series, as name=value. Overrides an existing label of the same name.")
    {
        IsRepeatable = true,
    };

    /// <summary>Parses the labels. For duplicate names, the last one wins.</summary>
    /// <exception cref="RequestException">A label has no name.</exception>
    public static IReadOnlyList<Label> Read(HttpRequest request)
    {
        var texts = StringValues.Concat(request.Query["extra_label"], request.Query["extra_label[]"]);
        if (texts.Count == 0)
        {
            return [];
        }

        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string? text in texts.Where(given => !string.IsNullOrEmpty(given)))
        {
            int equals = text!.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0)
            {
                throw RequestException.InvalidParameter("extra_label", $"expected name=value, got \"{text}\"");
            }

            labels[text[..equals]] = text[(equals + 1)..];
        }

        return [.. labels.Select(label => new Label(label.Key, label.Value))];
    }
}
