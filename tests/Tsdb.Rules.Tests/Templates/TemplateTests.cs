using System.Text.Json;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Rules.Templates;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using static Tsdb.Rules.Tests.Templates.TemplateInput;

namespace Tsdb.Rules.Tests.Templates;

public sealed class TemplateTests
{
    // The results are those of promtool 3.5.
    private static readonly (string Text, string Result)[] Examples =
    [
        ("""{{ 0x1F }} {{ 0b11 }} {{ 017 }} {{ 1_000 }} {{ 1e3 }} {{ 0x1p-2 }} {{ 'a' }} {{ '\n' }} {{ 1+2i }} {{ "\u00fc\x41\101" }}""",
            "31 3 15 1000 1000 0.25 97 10 (1+2i) üAA"),
        ("""{{ print 1 2 "a" 3 nil true }} {{ println }}{{ (args 1).arg7 }} {{ html (args).x }}""", "1 2a3 <nil> true \n<no value> &lt;no value&gt;"),
        ("""{{ printf "%[2]d %[1]s %[3]d %!" "a" 2 }} {{ printf "%-*d|%.*f" 3 1 2 0.125 }}""", "2 a %!d(BADINDEX) %!!(int=2) 1  |0.12"),
        ("""{{ printf "%+.3e % d %#x %#o %U %q %05s %T" 1234.5 7 255 8 252 'x' "a" $value }}""", "+1.234e+03  7 0xff 010 U+00FC 'x' 0000a float64"),
        ("""{{ printf "%#g %#.0f %x %.1x %b %G %6.2v" 1.5 2.0 1.5 1.99 1.0 1e-7 $value }}""",
            "1.50000 2. 0x1.8p+00 0x1.0p+01 4503599627370496p-52 1E-07 1.2e+03"),
        ("""{{ printf "%q %+q %#q % x %#v" "a\tü" "ü" "b" "hi" $externalLabels }}""", "\"a\\tü\" \"\\u00fc\" `b` 68 69 map[string]string{\"site\":\"lab\"}"),
        ("""{{ printf "%.0f %.0f %.1f %.2f %.0e %.3g %.20f" 0.5 1.5 0.25 0.001 9.5 999.5 0.1 }}""", "0 2 0.2 0.00 1e+01 1e+03 0.10000000000000000555"),
        ("""{{ $i := 0 }}{{ $s := 0 }}{{ range $i, $s = query "sort(load)" }}{{ end }}{{ $i }} {{ label "instance" $s }} {{ $s }}""",
            "2 a {map[__name__:load instance:a] 3}"),
        ("""{{ range 2 }}{{ range 0 }}{{ else }}{{ continue }}{{ end }}x{{ else }}y{{ end }}{{ range slice (query "load") 3 }}{{ else }}z{{ end }}""", "z"),
        ("""{{ define "r" }}{{ with . }}{{ template "r" slice . 1 }}{{ slice . 0 1 }}{{ end }}{{ end }}{{ template "r" "abc" }}""", "cba"),
        ("""{{ 0 | and 1 }} {{ 2 | or 0 }} {{ eq (index "a" 0) 97 }} {{ len "ü" }} {{ len $labels }} {{ 1 | }}""", "0 2 true 2 9 1"),
        ("""{{ reReplaceAll "(?P<x>a+?)|\\bb|^c" "[${x}$1x$$]" "caab b c" }} {{ reReplaceAll "" "-" "aü" }} {{ match "a.b" "a\nb" }}""",
            "[$][a$][a$]b [$] c -a-ü- false"),
        ("""{{ reReplaceAll "a|ab|abc" "-" "abc" }} {{ reReplaceAll "(?i)(b*)$" "<$0>" "aBb" }} {{ match "(?m)^b$" "a\nb\nc" }}""", "-bc a<Bb> true"),
        ("""{{ title "a.b 1st o'neil x..y éa-b/c" }} {{ toUpper "üß" }} {{ js "'\n\u2028" }} {{ urlquery "~*'" 1 }}""",
            "A.b 1St O'neil X..Y Éa-B/C Üß \\'\\u000A\\u2028 ~%2A%271"),
        ("""{{ stripDomain "10.1" }} {{ stripDomain "[::1]:80" }} {{ stripDomain "a.b:" }} {{ stripPort "[a]" }}""", "10 [::1]:80 a [a]"),
        ("""{{ (toTime 1e9).Format "Monday January 2 3:4:5PM 06 002 -07:00 05.999 Month" }} {{ humanizeTimestamp -1.2345 }}""",
            "Sunday September 9 1:46:40AM 01 252 +00:00 40 Month 1969-12-31 23:59:58.766 +0000 UTC"),
        ("""{{ ((toTime 1e9).AddDate 0 5 21).Month }} {{ (toTime 4000.25).Sub (toTime 0) }} {{ (toTime 1e9).Truncate 3600000000000 }}""",
            "March 1h6m40.25s 2001-09-09 01:00:00 +0000 UTC"),
        ("""{{ ((toTime 0.012).Sub (toTime 0)).Seconds }} {{ (toTime 0).Sub (toTime 90) | humanizeDuration }} {{ parseDuration "1h30m" }}""",
            "0.012 -1m 30s 5400"),
        ("""{{ humanize "0x1p10" }} {{ humanize "-inf" }} {{ humanize 1e-30 }} {{ humanize1024 1e30 }} {{ humanizeDuration 1e-4 }}""",
            "1.024k -Inf 1e-06y 8.272e+05Yi 100us"),
    ];

    [Test]
    public void Expand_ConformanceCases_MatchPrometheus()
    {
        string directory = RepositoryPaths.Recorded;
        using IDisposable scope = Assert.EnterMultipleScope();
        foreach (string line in File.ReadLines(Path.Combine(directory, "rules", "templates.jsonl")))
        {
            Dictionary<string, string> one = JsonSerializer.Deserialize<Dictionary<string, string>>(line)!;
            string? text = ExpandIfValid(one["template"], Data with { Value = GoFloat.Parse(one["value"])!.Value });
            Assert.That(text, one.ContainsKey("execution_error") ? Does.StartWith(Failure) : Is.EqualTo(one.GetValueOrDefault("text")), one["name"]);
        }
    }

    [Test]
    public void Expand_Examples_MatchPrometheus() => Assert.That(Examples.Select(one => Expand(one.Text)), Is.EqualTo(Examples.Select(one => one.Result)));

    [Test]
    public void Expand_FunctionsAfterPrometheus35_Work() => Assert.That(
        Expand("{{ now }} {{ toDuration 3723.5 }} {{ ((toTime now).Add (toDuration -61)).Year }} {{ urlQueryEscape `a b&` }} {{ parseDuration `-1m` }}"),
        Is.EqualTo("60 1h2m3.5s 1969 a+b%26 -60"));

    [Test]
    public void Expand_UrlFunctions_ReadTheExternalUrl() =>
        Assert.That(Expand("{{ externalURL }} {{ pathPrefix }}"), Is.EqualTo("https://monitor.example/p /p"));

    [Test]
    public void Expand_Histogram_PrintsItsBuckets()
    {
        var value = new FloatHistogram { Schema = 0, Count = 3, Sum = 4, PositiveSpans = new HistogramSpan[] { new(0, 2) }, PositiveCounts = new[] { 1.0, 2 } };

        Assert.That(Expand("{{ $value }} {{ $value.Sum }}", Data with { Value = value }), Is.EqualTo("{count:3, sum:4, (0.5,1]:1, (1,2]:2} 4"));
    }

    [Test]
    public void Expand_LabelThatLooksLikeATemplate_StaysText() =>
        Assert.That(Expand("{{ $labels.a }}", Data with { Labels = LabelSet.Of(("a", "{{ query `up` }} %d")) }), Is.EqualTo("{{ query `up` }} %d"));

    [Test]
    public void Expand_TextWithoutActions_ReturnsTheSameString()
    {
        string text = new('}', 3);

        Assert.That(Expand(text), Is.SameAs(text));
    }

    [Test]
    public void Expand_FailingQuery_GivesOnlyTheErrorWithItsPosition()
    {
        string text = Template.Parse("t", "a\n {{ query `x` }}")
            .Expand(Data with { Query = (_, _) => throw new IOException("gone") }, out bool hasFailed, CancellationToken.None);

        Assert.That(hasFailed, Is.True);
        Assert.That(text, Is.EqualTo(Failure + "error executing template t: template: t:2:4: executing \"t\" at <query `x`>: error calling query: gone>"));
    }

    [Test]
    public void Expand_Canceled_Throws() =>
        Assert.That(() => Template.Parse("t", "{{ 1 }}").Expand(Data, out _, new CancellationToken(true)), Throws.InstanceOf<OperationCanceledException>());

    [Test]
    public void Expand_Concurrently_GivesEachCallerItsResult()
    {
        Template template = Template.Parse("t", "{{ reReplaceAll `(\\d+)` `<$1>` (print $value) }}");

        Assert.That(
            Enumerable.Range(0, 2000).AsParallel().WithDegreeOfParallelism(4)
                .Where(i => template.Expand(Data with { Value = (double)i }, out _, default) != $"<{i}>"),
            Is.Empty);
    }

    [TestCase("{{ range 1000000 }}{{ end }}", "iterations")]
    [TestCase("{{ range 2000 }}{{ printf `%999d` 1 }}{{ end }}", "longer than")]
    [TestCase("{{ $s := `a` }}{{ range 99 }}{{ $s = print $s $s }}{{ end }}", "longer than")]
    [TestCase("{{ $s := `a` }}{{ range 99 }}{{ $s = args $s $s }}{{ end }}{{ $s }}", "longer than")]
    [TestCase("{{ $s := printf `%9999d` 1 }}{{ reReplaceAll `` $s $s }}", "longer than")]
    [TestCase("{{ $s := 1 }}{{ range 9999 }}{{ $s = args $s }}{{ end }}{{ $s }}", "nested")]
    [TestCase("{{ define `a` }}{{ template `a` }}{{ end }}{{ template `a` }}", "depth")]
    [TestCase("{{ define `a` }}{{ if . }}{{ template `a` slice . 1 }}{{ template `a` slice . 1 }}{{ end }}{{ end }}{{ template `a` externalURL }}",
        "steps")]
    [TestCase("{{ $s := printf `%999999d` 1 }}{{ range 9999 }}{{ $n := len $s }}{{ end }}", "steps")]
    [TestCase("{{ reReplaceAll ` *x| ` `` (printf `%99999d` 1) }}", "steps")]
    [TestCase("{{ range 999 }}{{ $r := query `1` }}{{ end }}", "queries")]
    public void Expand_UnboundedWork_Fails(string text, string reason) => Assert.That(Expand(text), Does.StartWith(Failure).And.Contains(reason));

    [TestCase("", "{{ if 1 }}")]
    [TestCase("", "{{ block `a` 1 }}")]
    [TestCase("{{ ", "(")]
    [TestCase("{{ with 0 }}", "{{ else with 0 }}")]
    public void Parse_DeepNesting_IsRejected(string start, string level) =>
        Assert.That(() => Template.Parse("t", start + level.Times(20_000) + "}}"), Throws.TypeOf<TemplateException>().With.Message.Contains("levels deep"));

    [Test]
    public void Parse_Error_NamesLineAndColumn() => Assert.That(
        () => Template.Parse("t", "a\nb {{ 1 | round }}"),
        Throws.TypeOf<TemplateException>().With.Message.EqualTo("template: t:2:10: function \"round\" not defined"));

    [Test]
    public void ParseAndExpand_MutatedTemplates_ThrowOnlySyntaxErrors([Values(1, 2)] int seed)
    {
        string[] fragments =
        [
            .. "{{ }} {{- -}} ( ) | . $ := = , \" ` ' \\ \\u \\x % %[ * # 0x 1e999 _ i \ud800 ü \0 \n /* */".Split(' '),
            "9223372036854775807", "-9223372036854775808",
            " ", " nil ", " $value ", " $labels ", " . ", " -1 ", " 0 ", " 1e308 ", " `` ", "{{ end }}", "{{ else }}", "{{ break }}", " | toTime", " | len",
        ];
        foreach (string text in Mutations.Of([.. Examples.Select(one => one.Text)], fragments, seed, count: 1500))
        {
            Assert.That(() => ExpandIfValid(text, Data), Throws.Nothing, text);
        }
    }

    private static string? ExpandIfValid(string text, TemplateData data)
    {
        Template template;
        try
        {
            template = Template.Parse("t", text);
        }
        catch (TemplateException)
        {
            return null;
        }

        return template.Expand(data, out _, CancellationToken.None);
    }
}
