using System.Text;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.Tests.LineProtocol;

/// <summary>Lines are kept whole: types in the catalog, strings and wide integers in the typed namespace.</summary>
public sealed class TypedFieldsTests
{
    [Test]
    public void Write_EveryKind_IsRegisteredAndStoredByBothPaths()
    {
        using var fixture = new WriterFixture();

        WriteReport report = fixture.Write(
            "m\\ n,t=1 f=1.5,s\\,=\"a\",i=2i,u=3u,b=t,value=\"\" 1\nm\\ n,t=1 f=2,s\\,=\"b\",i=3i,u=4u,b=f,value=\"c\" 2\n"
            + "m\\ n,t=1 f=3,s\\,=\"d\",i=4i,u=5u,b=T,value=\"e\" 3\n");

        Assert.That((report.WrittenSamples, report.WrittenStrings, report.SkippedStringFields), Is.EqualTo((12, 6, 0)));
        Assert.That(fixture.Catalog.Fields, Is.EqualTo(new[]
        {
            "/m n.b Bool", "/m n.f Float64", "/m n.i Signed64", "/m n.s, Text", "/m n.u Unsigned64", "/m n.value Text",
        }));
        Assert.That(
            fixture.Appender.TypedValues.Select(v => $"{v.Labels["__name__"]}|{v.Labels["__field__"]}|{v.Labels["t"]}|{v.Value}@{v.TimestampNs}"),
            Is.EquivalentTo(new[] { "m n_s,|s,|1|a@1", "m n_s,|s,|1|b@2", "m n_s,|s,|1|d@3", "m n|value|1|@1", "m n|value|1|c@2", "m n|value|1|e@3" }));
        Assert.That(
            fixture.Appender.Appended.Where(s => s.Sample.TimestampNs == 3).Select(s => $"{s.Labels["__name__"]}={s.Sample.Value}"),
            Is.EquivalentTo(new[] { "m n_f=3", "m n_i=4", "m n_u=5", "m n_b=1" }));
    }

    [TestCase(@"a\""b", "a\"b")]
    [TestCase(@"C:\\", @"C:\")]
    [TestCase(@"a\n\,\\\""", "a\\n\\,\\\"")]
    [TestCase("é\r\n, =\0", "é\r\n, =\0")]
    public void Write_String_IsUnescaped(string written, string expected)
    {
        using var fixture = new WriterFixture();

        fixture.Write($"m s=\"{written}\" 1");

        Assert.That(fixture.Appender.TypedValues.Single().Value.AsString(), Is.EqualTo(expected));
    }

    [TestCase("9007199254740991i", null)]
    [TestCase("-9007199254740991i", null)]
    [TestCase("9007199254740991u", null)]
    [TestCase("9007199254740993", null)]
    [TestCase("9007199254740992i", "Signed64:9007199254740992")]
    [TestCase("-9007199254740992i", "Signed64:-9007199254740992")]
    [TestCase("-9223372036854775808i", "Signed64:-9223372036854775808")]
    [TestCase("9007199254740992u", "Unsigned64:9007199254740992")]
    [TestCase("18446744073709551615u", "Unsigned64:18446744073709551615")]
    public void Write_Integer_HasAnExactCopyOnlyIfWide(string value, string? exact)
    {
        using var fixture = new WriterFixture();

        WriteReport report = fixture.Write($"m v={value} 1\nm v={value} 2\nm v={value} 3\n");

        Assert.That((report.WrittenSamples, report.WrittenStrings), Is.EqualTo((3, 0)));
        Assert.That(fixture.TypedValues, Is.EqualTo(Enumerable.Range(1, exact is null ? 0 : 3).Select(time => $"m_v{{__field__=\"v\"}} {exact}@{time}")));
        Assert.That(fixture.Catalog.Fields.Single(), Does.Not.Contain(","), "a copy is not a type of its own");
    }

    [Test]
    public void Write_TagsAroundTheReservedLabels_SortsTheLabelsOfEachField()
    {
        using var fixture = new WriterFixture();

        fixture.Write("m,z=1,__g=2,A=3 v=1,s=\"a\" 1\nn,z=4 s=\"b\" 2\n");

        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "m_v{A=\"3\",__g=\"2\",z=\"1\"} 1@1" }));
        Assert.That(fixture.TypedValues, Is.EqualTo(new[]
        {
            "m_s{A=\"3\",__field__=\"s\",__g=\"2\",z=\"1\"} Text:a@1", "n_s{__field__=\"s\",z=\"4\"} Text:b@2",
        }));
    }

    [Test]
    public void Write_FieldChangesItsType_RegistersEachAndKeepsStringAndNumberOfOneTime()
    {
        using var fixture = new WriterFixture();

        fixture.Write("m v=1i 1\nm v=1i 1\nm v=2 2\nm v=\"a\" 2\nm v=3u 3\nm v=t 4\n");

        Assert.That(fixture.Catalog.Fields, Is.EqualTo(new[] { "/m.v Signed64,Float64,Text,Unsigned64,Bool" }));
        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "m_v 1@1", "m_v 1@1", "m_v 2@2", "m_v 3@3", "m_v 1@4" }));
        Assert.That(fixture.TypedValues, Is.EqualTo(new[] { "m_v{__field__=\"v\"} Text:a@2" }));
    }

    [TestCase("a b_c=1 1\na_b c=2 1\n", "a_b_c 1@1", "a_b_c{__field__=\"c\"} 2@1")]
    [TestCase("a b_c=\"s\" 1\na_b c=2 1\na b_c=1 1\n", "a_b_c 2@1", "a_b_c{__field__=\"b_c\"} 1@1")]
    [TestCase("prometheus value=1,prometheus=2 1\n", "prometheus 1@1", "prometheus{__field__=\"prometheus\"} 2@1")]
    public void Write_FieldsWithOneMetricName_AreSeparateSeries(string text, string owner, string other)
    {
        using var fixture = new WriterFixture();

        fixture.Write(text);
        fixture.Write(text);

        Assert.That(fixture.Appender.Samples, Is.EquivalentTo(new[] { owner, other, owner, other }));
    }

    [TestCase("m,__field__=a new=1", "the tag keys __field__ and __rp__ are reserved (at byte 3)")]
    [TestCase("m,__rp__=a new=1", "the tag keys __field__ and __rp__ are reserved (at byte 3)")]
    [TestCase("m,db=a new=1,s=\"abcde\"", "a string is longer than the limit of 4 bytes (setting MaxStringBytes) (at byte 16)")]
    [TestCase("m s=\"abcde\" 2", "a string is longer than the limit of 4 bytes (setting MaxStringBytes) (at byte 5)")]
    [TestCase("m,db=a t=\"a\",new=1,other=2", "too many series")]
    [TestCase("m t=\"a\",new=1 x", "the timestamp is not an integer (at byte 15)")]
    public void Write_RejectedLine_RegistersAndStoresNothing(string line, string reason)
    {
        using var fixture = new WriterFixture(new LineProtocolOptions { MaxStringBytes = 4 });
        fixture.Appender.MaxSeries = 3;

        WriteReport report = fixture.Write($"m s=\"a\\\\cd\" 1\nm s=\"abcd\" 1\n{line}\n", WriterFixture.Request with { DatabaseLabel = "d" });

        Assert.That(report.Message, Is.EqualTo($"partial write: 1 of 3 lines rejected, 0 samples and 2 strings written; line 3: {reason}"));
        Assert.That(fixture.Catalog.Read("d").Entries.Count(entry => entry is not PolicyEntry && entry != TagEntry.AllRecorded), Is.EqualTo(1));
        Assert.That((fixture.Appender.Samples.Length, fixture.TypedValues.Length), Is.EqualTo((0, 2)));
    }

    [Test]
    public void Write_TagNamedDb_IsRecordedOnlyIfRenamed()
    {
        using var fixture = new WriterFixture();

        fixture.Write("m,db=a v=1");
        fixture.Write("m,db=a v=1\nn,db=a,exported_db=b s=\"a\"\no v=1", WriterFixture.Request with { DatabaseLabel = "d" });

        Assert.That(fixture.Catalog.Read("").DatabaseTags, Is.Empty);
        Assert.That(
            fixture.Catalog.Read("d").DatabaseTags.Values,
            Is.EquivalentTo(new DatabaseTagEntry[] { new("m", "exported_db"), new("n", "exported_exported_db") }));
    }

    [Test]
    public async Task Write_AfterAFieldWasDropped_RegistersItAgain()
    {
        using var fixture = new WriterFixture();
        fixture.Write("m v=1i 1");

        await fixture.Catalog.ChangeAsync([new SchemaChange("", fixture.Catalog.Read("").Owners.Values.Single(), IsRemoval: true)], CancellationToken.None);
        fixture.Write("m v=1i 2");

        Assert.That(fixture.Catalog.Fields, Is.EqualTo(new[] { "/m.v Signed64" }));
    }

    [Test]
    public void Write_NewSeriesOfKnownFields_DoNotCallTheCatalog()
    {
        using var fixture = new WriterFixture();

        fixture.Write(string.Concat(Enumerable.Range(0, 100).Select(host => $"a,h={host} v=1,s=\"x\"\nb,h={host} v=1i\n")));

        Assert.That(fixture.Catalog.RegisterCount, Is.EqualTo(3));
    }

    [Test]
    public void Write_FullCatalog_StoresSamplesWithoutOverwritingTheOwner()
    {
        using var fixture = new WriterFixture();
        fixture.Write("a b_c=1 1");
        fixture.Catalog.IsFull = true;

        fixture.Write("a_b c=2,d=3 1");

        Assert.That(fixture.Appender.Samples, Is.EquivalentTo(new[] { "a_b_c 1@1", "a_b_c{__field__=\"c\"} 2@1", "a_b_d 3@1" }));
    }

    [Test]
    public async Task WriteAsync_CachedSeries_WaitsUntilTheCatalogIsSaved()
    {
        using var fixture = new WriterFixture();
        fixture.Write("m v=1");
        var saved = new TaskCompletionSource();
        fixture.Catalog.Saving = saved.Task;

        Task<WriteReport> write = fixture.WritePiecesAsync("m v=2"u8.ToArray(), []);

        Assert.That(write.IsCompleted, Is.False);
        saved.SetResult();
        Assert.That((await write).WrittenSamples, Is.EqualTo(1));
    }

    [Test]
    public void Write_StoreStringsOff_SkipsStringsAndRoundsIntegers()
    {
        List<StringField> skipped = [];
        using var fixture = new WriterFixture(new LineProtocolOptions { StoreStrings = false, MaxStringBytes = 1, StringFieldSkipped = skipped.Add });

        WriteReport report = fixture.Write(string.Concat(Enumerable.Repeat("m s=\"long\",v=9007199254740993i 1\n", 3)));

        Assert.That((report.WrittenSamples, report.WrittenStrings, report.SkippedStringFields, report.RoundedIntegers), Is.EqualTo((3, 0, 3, 3)));
        Assert.That(skipped, Is.EqualTo(new[] { new StringField("m", "s") }));
        Assert.That(fixture.Catalog.Fields, Is.EqualTo(new[] { "/m.v Signed64" }));
        Assert.That(fixture.Appender.Series, Has.Count.EqualTo(1));
    }

    [Test]
    public void Write_LargeStrings_AreAppendedBeforeTheBatchGrowsLarge()
    {
        using var fixture = new WriterFixture();

        fixture.Write(string.Concat(Enumerable.Repeat($"m s=\"{new string('x', 1023 << 10)}\" 1\n", 4)));

        Assert.That(fixture.Appender.AppendedCounts, Is.EqualTo(new[] { 3, 1 }));
    }

    // Producers repeat their fields, so that both paths, loose fields and type changes all occur.
    [Test]
    public async Task WriteAsync_RandomTypedLinesInRandomPieces_ReadBackAsWritten()
    {
        for (int seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var text = new StringBuilder();
            List<(string Measurement, string Field, long Time, FieldValue Value)> written = [];
            for (int time = 0; time < 120; time++)
            {
                int producer = time % 2;
                var shape = new Random(random.Next(40) == 0 ? random.Next() : seed + producer);
                string measurement = producer == 0 ? "a" : "a_b";
                string[] names = ["b_c", "c", "value", "b", "d"];
                shape.Shuffle(names);
                var fields = names[..shape.Next(1, 6)].Select(name => (Name: name, Value: RandomValue(shape.Next(5), random))).ToList();
                written.AddRange(fields.Select(field => (measurement, field.Name, (long)time, field.Value)));
                text.Append(null, $"{measurement} {string.Join(',', fields.Select(field => $"{field.Name}={Format(field.Value)}"))} {time}\n");
            }

            using var fixture = new WriterFixture();
            await fixture.WritePiecesAsync(Encoding.UTF8.GetBytes(text.ToString()), [.. Enumerable.Range(0, 5).Select(_ => random.Next(1500))]);

            Assert.That(Stored(fixture), Is.EqualTo(written.SelectMany(w => Expected(fixture, w)).Order(StringComparer.Ordinal)), $"seed {seed}");
        }
    }

    private static FieldValue RandomValue(int kind, Random random) => kind switch
    {
        0 => FieldValue.From(random.Next(-1000, 1000) / 8.0),
        1 => FieldValue.From(random.NextInt64(long.MinValue, long.MaxValue) >> (random.Next(60) == 0 ? random.Next(12) : 30)),
        2 => FieldValue.From((ulong)random.NextInt64(long.MinValue, long.MaxValue) >> (random.Next(60) == 0 ? random.Next(12) : 30)),
        3 => FieldValue.From(random.Next(2) == 0),
        _ => FieldValue.From(random.GetString(random.Next(60) == 0 ? "a\n\r#" : "ab \\\",=é", random.Next(8))),
    };

    private static string Format(FieldValue value) => value.Type switch
    {
        FieldType.Signed64 => $"{value}i",
        FieldType.Unsigned64 => $"{value}u",
        FieldType.Text => $"\"{value.AsString().Replace(@"\", @"\\").Replace("\"", "\\\"")}\"",
        _ => value.ToString(),
    };

    private static IEnumerable<string> Stored(WriterFixture fixture) => fixture.Appender.Samples.Concat(fixture.TypedValues).Order(StringComparer.Ordinal);

    private static IEnumerable<string> Expected(WriterFixture fixture, (string Measurement, string Field, long Time, FieldValue Value) written)
    {
        FieldEntry entry = fixture.Catalog.Read("").FieldsOf(written.Measurement)[written.Field];
        FieldValue value = written.Value;
        string label = $"{{__field__=\"{written.Field}\"}}";
        if (!entry.Types.Contains(value.Type))
        {
            yield return $"the type {value.Type} of {entry.Name}";
        }

        if (value.Type != FieldType.Text)
        {
            double number = value.IsNumber ? value.AsDouble() : value.AsBoolean() ? 1 : 0;
            yield return $"{entry.MetricName}{(entry.OwnsMetricName ? "" : label)} {number:R}@{written.Time}";
        }

        if (value.Type == FieldType.Text || (value.IsNumber && Math.Abs(value.AsDouble()) >= 1L << 53))
        {
            yield return $"{entry.MetricName}{label} {value.Type}:{value}@{written.Time}";
        }
    }
}
