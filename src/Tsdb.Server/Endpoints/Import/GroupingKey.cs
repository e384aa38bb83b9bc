using System.Buffers.Text;
using System.Text.Unicode;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.Configuration;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Labels;

namespace Tsdb.Server.Endpoints.Import;

/// <summary>The labels in a push path, <c>/metrics/job/NAME/LABEL/VALUE…</c>. They override those of the pushed metrics, as in Pushgateway.</summary>
internal static class GroupingKey
{
    private const string Base64Suffix = "@base64"; // suffix of a label name whose value is base64url, which values with a slash require

    /// <summary>Reads the labels.</summary>
    /// <param name="job">The job's name.</param>
    /// <param name="isJobBase64">Whether it is in base64url.</param>
    /// <param name="pairs">The rest of the path.</param>
    /// <exception cref="RequestException">The path is not a valid push path.</exception>
    public static IReadOnlyList<Label> Read(string job, bool isJobBase64, string? pairs)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["job"] = Decode(job, isJobBase64) };
        string[] segments = string.IsNullOrEmpty(pairs) ? [] : pairs.Split('/');
        for (int i = 0; i < segments.Length; i += 2)
        {
            bool isBase64 = segments[i].EndsWith(Base64Suffix, StringComparison.Ordinal);
            string name = isBase64 ? segments[i][..^Base64Suffix.Length] : segments[i];
            if (i + 1 == segments.Length)
            {
                throw InvalidPath($"the label {name} has no value");
            }

            if (name.Length == 0 || !labels.TryAdd(name, Decode(segments[i + 1], isBase64)))
            {
                throw InvalidPath(name.Length == 0 ? "a label name is empty" : $"the label {name} occurs twice");
            }
        }

        return [.. labels.Select(label => new Label(label.Key, label.Value))];
    }

    /// <summary>Checks a key, with the labels of the parameters. The limits apply to its <c>push_time_seconds</c> even if the body is empty.</summary>
    /// <exception cref="RequestException">The key is invalid.</exception>
    public static void Check(IReadOnlyList<Label> labels, LineProtocolOptions limits)
    {
        if (labels.CountBy(label => label.Name).FirstOrDefault(count => count.Value > 1).Key is { } repeated)
        {
            throw InvalidPath($"the label {repeated} occurs twice");
        }

        if (labels.Contains(new Label("job", "")))
        {
            throw InvalidPath("the job name is empty");
        }

        if (labels.Any(label => label.Name == LabelNames.MetricName))
        {
            throw InvalidPath($"the label {LabelNames.MetricName} cannot be part of a grouping key");
        }

        if (labels.Count >= limits.MaxLabels)
        {
            throw InvalidPath($"a series has at most {limits.MaxLabels} labels, including its name (setting {WriteSettings.MaxLabels.Key})");
        }

        foreach ((string name, string value) in labels)
        {
            CheckLength($"the name of the label {name}", name, limits.MaxLabelNameBytes, WriteSettings.MaxLabelNameBytes);
            CheckLength($"the value of the label {name}", value, limits.MaxLabelValueBytes, WriteSettings.MaxLabelValueBytes);
        }
    }

    private static void CheckLength(string subject, string text, int maxBytes, Setting setting)
    {
        if (System.Text.Encoding.UTF8.GetByteCount(text) > maxBytes)
        {
            throw InvalidPath($"{subject} is longer than {maxBytes} bytes (setting {setting.Key})");
        }
    }

    private static string Decode(string segment, bool isBase64)
    {
        // Routing decodes everything except %2F.
        string text = segment.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);
        if (!isBase64)
        {
            return text;
        }

        try
        {
            byte[] bytes = Base64Url.DecodeFromChars(text.TrimEnd('=')); // an empty value is written as one equals sign
            return Utf8.IsValid(bytes) ? System.Text.Encoding.UTF8.GetString(bytes) : throw InvalidPath($"\"{text}\" does not decode to UTF-8");
        }
        catch (FormatException)
        {
            throw InvalidPath($"\"{text}\" is not valid base64url");
        }
    }

    private static RequestException InvalidPath(string reason) =>
        new(StatusCodes.Status400BadRequest, $"Invalid push path: {reason}. Expected /metrics/job/NAME, optionally followed by /LABEL/VALUE pairs.");
}
