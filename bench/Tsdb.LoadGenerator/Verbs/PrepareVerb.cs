using System.CommandLine;
using Tsdb.LoadGenerator.Preparing;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary><c>loadgen prepare</c>: splits lines into request bodies.</summary>
internal static class PrepareVerb
{
    private const string LineProtocol = "line-protocol";
    private const string RemoteWrite = "remote-write";
    private const string RemoteWriteHistograms = "remote-write-histograms";
    private const string Otlp = "otlp";
    private const string OtlpHistograms = "otlp-histograms";
    private const string JsonLines = "json-lines";
    private const string JsonLinesOfGauges = "json-lines-gauges";

    public static Command Create()
    {
        var lines = new Option<string>("--lines") { Description = "Output of tsdb generate --set cpu-only; - for stdin", Required = true };
        var output = new Option<string>("--out") { Description = "File to write", Required = true };
        var format = new Option<string>("--format") { Description = "Body format", DefaultValueFactory = _ => LineProtocol };
        format.AcceptOnlyFromAmong(LineProtocol, RemoteWrite, RemoteWriteHistograms, Otlp, OtlpHistograms, JsonLines, JsonLinesOfGauges);
        var perRequest = new Option<int>("--lines-per-request") { Description = "Lines per request body", DefaultValueFactory = _ => 1000 };
        var lateFraction = new Option<double>("--late-fraction") { Description = "Fraction of lines to delay, 0 to 1" };
        var lateSeconds = new Option<int>("--late-seconds") { Description = "Maximum delay of a late line", DefaultValueFactory = _ => 3600 };
        var command = new Command("prepare", "Split lines into request bodies in advance, so that sending needs no encoding.")
        {
            lines, output, format, perRequest, lateFraction, lateSeconds,
        };
        command.SetAction(parsed =>
        {
            string from = parsed.GetValue(lines)!;
            using Stream source = from == "-" ? Console.OpenStandardInput() : File.OpenRead(from);
            using Stream target = new FileStream(parsed.GetValue(output)!, FileMode.Create, FileAccess.Write, FileShare.None, 1 << 20);
            IBodyWriter writer = parsed.GetValue(format) switch
            {
                RemoteWrite => new RemoteWriteBodyWriter(asHistograms: false),
                RemoteWriteHistograms => new RemoteWriteBodyWriter(asHistograms: true),
                Otlp => new OtlpBodyWriter(asHistograms: false),
                OtlpHistograms => new OtlpBodyWriter(asHistograms: true),
                JsonLines => new JsonLineBodyWriter(asGauges: false),
                JsonLinesOfGauges => new JsonLineBodyWriter(asGauges: true),
                _ => new LineBodyWriter(),
            };
            var late = new LateLines(parsed.GetValue(lateFraction), parsed.GetValue(lateSeconds) * 1_000_000_000L, seed: 1);
            long samples = Write(late.Reorder(ReadLines(source)), writer, Math.Max(1, parsed.GetValue(perRequest)), target);
            Console.Out.WriteLine($"samples={samples}");
            return 0;
        });
        return command;
    }

    private static IEnumerable<byte[]> ReadLines(Stream source)
    {
        using var reader = new StreamReader(source, bufferSize: 1 << 20);
        while (reader.ReadLine() is string line)
        {
            if (line.Length > 0)
            {
                yield return System.Text.Encoding.UTF8.GetBytes(line);
            }
        }
    }

    private static long Write(IEnumerable<byte[]> lines, IBodyWriter writer, int linesPerRequest, Stream target)
    {
        long total = 0;
        foreach (byte[][] group in lines.Chunk(linesPerRequest))
        {
            int samples = 0;
            foreach (byte[] line in group)
            {
                samples += writer.Add(line);
            }

            BodyFile.Append(target, writer.Finish(), samples);
            total += samples;
        }

        return total;
    }
}
