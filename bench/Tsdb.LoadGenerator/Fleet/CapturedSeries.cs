using System.Globalization;
using System.IO.Compression;

namespace Tsdb.LoadGenerator.Fleet;

/// <summary>One series of a real host, which every host of a fleet replays.</summary>
/// <param name="Name">The metric name.</param>
/// <param name="Labels">The other labels, without those that identify the host.</param>
/// <param name="Values">The values of consecutive scrapes; a constant has one.</param>
internal sealed record CapturedSeries(string Name, IReadOnlyList<(string Name, string Value)> Labels, double[] Values)
{
    /// <summary>Reads a gzip file with one series per line.</summary>
    /// <exception cref="FormatException">A line is malformed.</exception>
    public static IReadOnlyList<CapturedSeries> ReadFile(string path)
    {
        using var reader = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        return [.. reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Parse)];
    }

    /// <summary>Parses <c>name,label=value,… value value …</c>. There is no escaping.</summary>
    /// <exception cref="FormatException">The line is malformed.</exception>
    public static CapturedSeries Parse(string line)
    {
        string[] words = line.Split(' ');
        string[] key = words[0].Split(',');
        string[][] labels = [.. key.Skip(1).Select(label => label.Split('=', 2))];
        if (words.Length < 2 || labels.Any(label => label.Length < 2))
        {
            throw new FormatException($"Expected name,label=value,... and at least one value, not \"{line}\".");
        }

        double[] values = [.. words.Skip(1).Select(word => double.Parse(word, CultureInfo.InvariantCulture))];
        return new CapturedSeries(key[0], [.. labels.Select(label => (label[0], label[1]))], values);
    }
}
