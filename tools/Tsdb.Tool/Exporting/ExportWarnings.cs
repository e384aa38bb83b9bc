using System.Text.RegularExpressions;

namespace Tsdb.Tool.Exporting;

/// <summary>What the server says that a whole export omits. Immutable.</summary>
/// <param name="Sentences">One for each kind of loss.</param>
/// <param name="Counts">The counts.</param>
internal sealed partial record ExportWarnings(IReadOnlyList<string> Sentences, OmittedSamples Counts)
{
    /// <summary>Asks for the report of the export with the given parameters, without its data.</summary>
    public static async Task<ExportWarnings> ReadAsync(
        ExportDownload download, IEnumerable<KeyValuePair<string, string>> form, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response =
            await download.PostAsync("api/v1/export", [.. form, new("count_omitted", "true"), new("dry_run", "true")], cancellationToken);
        return new ExportWarnings([.. response.Headers.Warning.Select(warning => ForTool(warning.Text))], OmittedSamples.Of(response));
    }

    private static string ForTool(string quoted) => NonAscii().Replace(QuotedPair().Replace(quoted[1..^1], "$1"), bytes => Uri.UnescapeDataString(bytes.Value))
        .Replace("/api/v1/export?format=lp", "--format lp", StringComparison.Ordinal)
        .Replace("/api/v1/export?lossless=true", "--format json", StringComparison.Ordinal);

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex QuotedPair();

    [GeneratedRegex("(%[89A-F][0-9A-F])+")]
    private static partial Regex NonAscii();
}
