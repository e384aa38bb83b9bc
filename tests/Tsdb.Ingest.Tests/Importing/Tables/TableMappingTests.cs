using System.Text;
using System.Text.RegularExpressions;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Testing.Files;

namespace Tsdb.Ingest.Tests.Importing.Tables;

public sealed class TableMappingTests
{
    private const string Noon = "1713009600000000000";
    private const string Later = "1713009660000000000";
    private const string Midnight = "1712966400000000000";

    // | is the delimiter, ~ the decimal separator, and @ the date 2024-04-13.
    private static readonly string[][] Tables =
    [
        [
            "Timestamp|Room|Temperature (°C)|Humidity %|Status\n@ 14:00|Küche|21~5|40|ok\n@ 14:01|Hall|19||low battery",
            $"m,room=Küche temperature_c=21.5,humidity_percent=40,status=\"ok\" {Noon}\nm,room=Hall temperature_c=19,status=\"low battery\" {Later}",
        ],
        [
            "entity_id|state|last_changed\nsensor.a|21~4|2024-04-13T12:00:00.000Z\ndoor|on|2024-04-13T12:01:00.000Z",
            $"m,entity_id=sensor.a state=21.4 {Noon}\nm,entity_id=door state=\"on\" {Later}",
        ],
        ["Datum|Uhrzeit|Zähler [kWh]\n@|14:00:00|1~234\n@|14:01:00|1~25", $"m zähler_kwh=1.234 {Noon}\nm zähler_kwh=1.25 {Later}"],
        ["Date|Symbol|Adj Close|Volume\n@|NA|170~25|1200", $"m,symbol=NA adj_close=170.25,volume=1200 {Midnight}"],
        [
            "ts|deviceId|site|running\n1713009600000|7|007|TRUE\n1713009660000|8|120|FALSE",
            $"m,device_id=7,site=007 running=true {Noon}\nm,device_id=8,site=120 running=false {Later}",
        ],
        ["Logger 7||\nSerial|1234|\n#|Date Time GMT-05:00|Temp\n1|@ 7:00:00 AM|-3~5", $"m column_1=1,temp=-3.5 {Noon}"],
        ["day|rh|t|cost|load\n@|40%|-1~5 °C|$2|5 kW", $"m rh=40,t=-1.5,cost=2,load=\"5 kW\" {Midnight}"],
        ["ts|a\n1712966400|1\nts|a|b\n1713009600|2|3\n1713009660|4|5", $"m a=1 {Midnight}\nm a=2,b=3 {Noon}\nm a=4,b=5 {Later}"],
        ["year|rain\n@|0~5", $"m rain=0.5 {Midnight}"],
        ["Year|Month|Day|Rain|Snow\n2024|4|13|0~5|NA", $"m rain=0.5 {Midnight}"],
        [
            "date|state|cases\n@|Ohio|1\n@|Utah|2\n1970-01-01|Ohio|3\n1970-01-01|Utah|4",
            $"m,state=Ohio cases=1 {Midnight}\nm,state=Utah cases=2 {Midnight}\nm,state=Ohio cases=3 0\nm,state=Utah cases=4 0",
        ],
        ["Time (UTC)|price\n@ 12:00|1~5\n@ 12:00|2~5", $"m price=1.5 {Noon}\nm price=2.5 1713009600000000000"],
        ["@ 14:00|1~5|a\n@ 14:01|2~5|a", $"m column_2=1.5,column_3=\"a\" {Noon}\nm column_2=2.5,column_3=\"a\" {Later}"],
        ["Logger|7|\nTIMESTAMP|Air|Rain\nTS|Deg C|mm\n|Avg|Tot\n@ 14:00|1~5|---", $"m air=1.5 {Noon}"],
        ["site|air|rain\n01049|C|mm\n@ 14:00|1~5|---", $"m air=1.5 {Noon}"],
        ["time|In||Out|\n|t|rh|t|rh\n@ 14:00|1~5|2|3|4", $"m in_t=1.5,in_rh=2,out_t=3,out_rh=4 {Noon}"],
        ["|Inverter|Inverter\nTime|Total|Power\n@ 14:00|1~5|#DIV/0!", $"m total=1.5 {Noon}"],
        ["ts|Energy +|Energy -\n1713009600|1|2", $"m energy=1,energy_2=2 {Noon}"],
        ["time|101|Note\n@ 14:00|9007199254740993|1.10\nNote|time\nnew|@ 14:01", $"m 101=9007199254740993i,note=\"1.10\" {Noon}\nm note=\"new\" {Later}"],
    ];

    [TestCaseSource(nameof(Tables))]
    public async Task Infer_AsSpreadsheetsSaveIt_GivesTheSameRows(string table, string lines)
    {
        string german = Spell(table, ";", ",", "13.04.2024", "\r\n");
        (string Text, Encoding Encoding)[] files =
        [
            (Spell(table, ",", ".", "2024-04-13", "\n").TrimEnd(), Encoding.UTF8),
            ("\uFEFF" + Spell(table, ",", ".", "4/13/2024", "\r\n") + ",,\r\n", Encoding.UTF8),
            (german, Encoding.Latin1),
            ("sep=;\r\n" + german, Encoding.UTF8),
            ("\uFEFF" + Spell(table, "\t", ",", "13/04/2024", "\r\n"), Encoding.Unicode),
            (Spell(Regex.Replace(table, "[^|\n]+", "\"$0\""), ",", ",", "13-Apr-2024", "\r"), Encoding.UTF8),
        ];
        foreach ((string text, Encoding encoding) in files)
        {
            ConvertedTable preview = await ConvertedTable.OfAsync(encoding.GetBytes(text));
            (string, string)[] answers =
                [.. preview.Questions.Select(question => question.Parameter == "encoding" ? ("encoding", "windows-1252") : ("timezone", "+02:00"))];

            ConvertedTable converted = await ConvertedTable.OfAsync(encoding.GetBytes(text), answers);

            Assert.That(converted.Lines, Is.EqualTo(lines.Split('\n')), text);
            Assert.That(converted.Errors, Is.Empty, text);
        }
    }

    [TestCase("""{"site":"a","values":[{"ts":1713009600,"v":1},{"ts":1713009660,"v":2}]}""", "m,site=a")]
    [TestCase("""{"hourly":{"time":[1713009600,1713009660],"v":[1,2]}}""", "m")]
    [TestCase("""{"columns":["ts","v"],"data":[[1713009600,1],[1713009660,2]]}""", "m")]
    [TestCase("""[["ts","v"],[1713009600,1],[1713009660,2]]""", "m")]
    [TestCase("""{"v":{"1713009600000":1,"1713009660000":2}}""", "m")]
    [TestCase("""{"2024-04-13T12:00:00Z":{"v":1},"2024-04-13T12:01:00Z":{"v":2}}""", "m")]
    public async Task Infer_RowsInAnEnvelope_AreFound(string json, string series) =>
        Assert.That((await ConvertedTable.OfAsync(json)).Lines, Is.EqualTo([$"{series} v=1 {Noon}", $"{series} v=2 {Later}"]));

    [TestCase("""{"device":"a","boot_time":1713009600,"v":1}""", "m,device=a boot_time=1713009600,v=1")]
    [TestCase("""{"device":"a","last_cleaning":"2024-04-13","v":1}""", "m,device=a last_cleaning=\"2024-04-13\",v=1")]
    [TestCase("""{"device":"a","door":"ajar","v":1}""", "m,device=a door=\"ajar\",v=1")]
    [TestCase("""{"device":"a","v":1,"via":[{"eui":"b"}]}""", "m,device=a v=1,via_0_eui=\"b\"")]
    [TestCase("""{"device":"a","phase":[230,231]}""", "m,device=a phase_0=230,phase_1=231")]
    public async Task Infer_PostWithoutItsTime_HasThatOfReceiptAndOneSeries(string json, string line) =>
        Assert.That((await ConvertedTable.OfAsync(json)).Lines, Is.EqualTo([$"{line} {ConvertedTable.ReceivedNs}"]));

    [Test]
    public async Task Infer_SourceThatOnlyLaterRowsShow_IsATag()
    {
        string filler = new('x', 300);
        IEnumerable<string> rows = from unit in "ab" from i in Enumerable.Range(0, 4000) select $"{1713009600 + i},pump {unit},{unit}{i}{filler}\n";

        ConvertedTable table = await ConvertedTable.OfAsync("ts,what,note\n" + string.Concat(rows));

        Assert.That(table.Lines[4000], Does.StartWith("m,what=pump\\ b ").And.EndWith(Noon));
    }

    [TestCase("4/3/24 8:00,1\n4/13/24 8:00,2", "M/d/yy H:mm: 2 rows from 2024-04-03 08:00:00 to 2024-04-13 08:00:00 UTC")]
    [TestCase("4/3/24 8:00,1\n13/3/24 8:00,2", "d/M/yy H:mm: 2 rows from 2024-03-04 08:00:00 to 2024-03-13 08:00:00 UTC")]
    public async Task Suggest_OnlyOneFormatReadsAllRows_OffersItWithItsRange(string rows, string suggestion)
    {
        ConvertedTable table = await ConvertedTable.OfAsync($"at,v\n{rows}", ("timezone", "UTC"));

        Assert.That(table.Plan.Suggestions.Select(one => $"{one.Answers.Single().Value}: {one}"), Is.EqualTo([suggestion]));
    }

    [TestCase("03/04/2024")]
    [TestCase("01/01/2024")]
    public async Task Suggest_BothOrdersFit_OffersBoth(string day) =>
        Assert.That((await ConvertedTable.OfAsync($"day,v\n{day},1\n")).Plan.Suggestions, Has.Length.EqualTo(2));

    [Test]
    public void Parse_DocumentedMapping_IsWrittenAlike()
    {
        string golden = FormatDocument.Fenced("```json mapping\n").Trim();

        var mapping = SavedMapping.Parse(golden);

        Assert.That(mapping.ToJson(), Is.EqualTo(golden));
        Assert.That(mapping.Columns.Select(column => $"{column.ToColumn()}"), Is.EqualTo(["date:time", "room:tag", "temp:field:t"]));
        Assert.That(() => SavedMapping.Parse((mapping with { Version = 2 }).ToJson()), Throws.Exception.Message.Contain("its version is 2"));
    }

    [TestCase("day,v\n03.04.2024,1\n", "date_order=dmy or date_order=mdy")]
    [TestCase("day;v\n2024-04-03;1.234\n", "decimal=point or decimal=comma")]
    [TestCase("day;v\n2024-04-03;381,000\n", "decimal=comma or decimal=point")]
    [TestCase("day;v\n2024-04-03;950\n2024-04-04;1.020\n", "decimal=comma or decimal=point")]
    [TestCase("at,v\n2024-04-03 00:00,1\n", "timezone=UTC")]
    [TestCase("at,v\n4/3/24 8:00,1\n", "time_format=d/M/yy H:mm or time_format=M/d/yy H:mm")]
    [TestCase("time,v\n45385.5,1\n", "serial numbers")]
    [TestCase("start,end,v\n2024-04-03,2024-04-04,1\n", "columns=start:time or columns=end:time")]
    [TestCase("a,b\n1,2\n3,4\n", "No column was recognized as the time")]
    [TestCase("""[{"v":1},{"v":2}]""", "No column was recognized as the time")]
    [TestCase("""{"a":[{"ts":1713009600,"v":1}],"b":[{"ts":1713009600,"v":2}]}""", "rows=a or rows=b")]
    [TestCase("""{"time":{"0":1713009600000,"1":1713009660000},"v":{"0":1,"1":2}}""", "many rows")]
    [TestCase("""{"sensor":"a"}""", "no field")]
    [TestCase("time,v1713009600,1", "--data-binary")]
    [TestCase("", "No rows")]
    public async Task Infer_AmbiguousOrInvalid_AsksOrFails(string text, string message)
    {
        string reason;
        try
        {
            ConvertedTable table = await ConvertedTable.OfAsync(text);
            IEnumerable<string> questions = table.Questions.Select(question =>
                $"{question.Message} {string.Join(" or ", question.Choices.Select(choice => $"{question.Parameter}={choice}"))}");
            reason = string.Join(' ', questions.Concat(table.Errors.Select(error => error.Reason)));
            Assert.That(table.Lines, Is.Empty);
        }
        catch (MalformedMessageException error)
        {
            reason = error.Message;
        }

        Assert.That(reason, Does.Contain(message));
    }

    private static string Spell(string table, string delimiter, string separator, string date, string lineEnd) =>
        new StringBuilder(table + "\n").Replace("|", delimiter).Replace("~", separator).Replace("@", date).Replace("\n", lineEnd).ToString();
}
