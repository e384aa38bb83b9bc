using Microsoft.Extensions.Logging;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Records;
using Tsdb.Storage.Schema;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Schema;

/// <summary>The schema catalog and its file.</summary>
public sealed class SchemaCatalogTests
{
    private const string FilePath = "/data/SCHEMA";

    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly SchemaEdit[] Example =
    [
        new(TenantId.Default, new SchemaChange("db", new FieldEntry("m", "f", [FieldType.Signed64, FieldType.Text], OwnsMetricName: true))),
        new(TenantId.Default, new SchemaChange("db", new DatabaseTagEntry("m", "exported_db"))),
        new(TenantId.Default, new SchemaChange("db", new PolicyEntry("day", 86_400_000_000_000, 3_600_000_000_000, 1, IsDefault: true, IsBase: false, 1))),
        new(new TenantId(7), new SchemaChange("", new ContinuousQueryEntry("q", "CREATE…", 1_000_000_000))),
    ];

    [Test]
    public void File_Example_IsAsDocumented()
    {
        byte[] example = FormatDocument.Bytes("hex SCHEMA");
        SchemaState read = SchemaState.Empty;

        Assert.That(SchemaFile.Format.Decode(example, FilePath, records => read = read.With(records.Select(SchemaFile.Read))), Is.Zero);
        Assert.That(read.EditsTo(SchemaState.Empty.With(Example)), Is.Empty);
    }

    [Test]
    public void Codec_Extensions_AreAsDocumented()
    {
        byte[] example = FormatDocument.Bytes("hex schema extensions");
        SchemaEntry[] entries =
        [
            new FieldEntry("m", "f", [FieldType.Bool, FieldType.Signed64], true) { EarlierTypeCount = 1, Periods = [new("p", FieldType.Signed64, new(1, 2))] },
            new PolicyEntry("p", 0, 0, 1, IsDefault: true, IsBase: true, 0).OwnedBy("d") with { Data = BaseData.Unassigned },
        ];
        SchemaEdit[] edits = [.. entries.Select(entry => new SchemaEdit(TenantId.Default, new SchemaChange("", entry)))];

        Assert.That(SchemaCodec.Encode(edits, int.MaxValue).Single(), Is.EqualTo(example));
        Assert.That(SchemaState.Empty.With(SchemaCodec.Decode(example)!).EditsTo(SchemaState.Empty.With(edits)), Is.Empty);
    }

    [Test]
    public void Codec_Tag_IsAsDocumented()
    {
        byte[] example = FormatDocument.Bytes("hex schema tag");
        var edit = new SchemaEdit(TenantId.Default, new SchemaChange("", new TagEntry("m", "p", "t")));

        Assert.That(SchemaCodec.Encode([edit], int.MaxValue).Single(), Is.EqualTo(example));
        Assert.That(SchemaCodec.Decode(example), Is.EqualTo(new[] { edit }));
    }

    [Test]
    public void Codec_Mapping_IsAsDocumented()
    {
        byte[] example = FormatDocument.Bytes("hex schema mapping");
        var edit = new SchemaEdit(TenantId.Default, new SchemaChange("", new MappingEntry("m", "{}")));

        Assert.That(SchemaCodec.Encode([edit], int.MaxValue).Single(), Is.EqualTo(example));
        Assert.That(SchemaCodec.Decode(example), Is.EqualTo(new[] { edit }));
    }

    [Test]
    public void Codec_RuleOfATable_IsAsDocumented()
    {
        byte[] example = FormatDocument.Bytes("hex schema rule");
        var edit = new SchemaEdit(TenantId.Default, new SchemaChange("", new DuplicatesEntry("m", TsdbDuplicates.Keep)));

        Assert.That(SchemaCodec.Encode([edit], int.MaxValue).Single(), Is.EqualTo(example));
        Assert.That(SchemaCodec.Decode(example), Is.EqualTo(new[] { edit }));
    }

    [Test]
    public void BatchMarks_Series_AreAsDocumented() =>
        Assert.That(Duplicates.BatchMarks.LabelsOf(new VirtualShard(0)).ToArray(), Is.EqualTo(FormatDocument.Bytes("hex batch mark")));

    [Test]
    public void Codec_Dashboard_IsAsDocumented()
    {
        byte[] example = FormatDocument.Bytes("hex dashboard edit");
        SchemaEdit[] edits = [new(TenantId.Default, new SchemaChange("", new DashboardEntry("a", "{}")))];

        Assert.That(SchemaCodec.Encode(edits, int.MaxValue).Single(), Is.EqualTo(example));
        Assert.That(SchemaCodec.Decode(example), Is.EqualTo(edits));
    }

    [Test]
    public void Decode_DamagedPayload_NeverThrows()
    {
        byte[] payload = SchemaCodec.Encode(Example, int.MaxValue).Single();

        Assert.That(Enumerable.Range(1, payload.Length).Count(length => SchemaCodec.Decode(payload.AsSpan(0, length)) is not null), Is.EqualTo(Example.Length));
        foreach (byte[] damaged in Enumerable.Range(0, payload.Length * 8).Select(bit => Flip(payload, bit / 8, bit % 8)))
        {
            Assert.That(() => SchemaState.Empty.With(SchemaCodec.Decode(damaged) ?? []), Throws.Nothing);
        }
    }

    [Test]
    public async Task Register_KeepsTypesInOrderAndGivesAMetricNameToTheFirstNumber()
    {
        var disk = new InMemoryFileSystem();
        string[] expected = ["a.b_c:Text,Float64", "a_b.c:Signed64,Bool*"];
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk))
        {
            ISchemaCatalog schema = SchemaOf(harness);
            schema.Register("db", "a", "b_c", FieldType.Text);
            schema.Register("db", "a_b", "c", FieldType.Signed64);
            schema.Register("db", "a", "b_c", FieldType.Float64);
            schema.Register("db", "a_b", "c", FieldType.Bool);
            Assert.That(schema.Fields(), Is.EqualTo(expected));
            Assert.That((schema.Generation, harness.Engine.Tenant(new TenantId(7)).Schema.Databases.Count), Is.EqualTo((0L, 0)));
        }

        await using EngineHarness reopened = await EngineHarness.OpenAsync(disk);
        Assert.That(SchemaOf(reopened).Fields(), Is.EqualTo(expected));
    }

    [Test]
    public async Task Generation_ChangesWithRemovalsAndPoliciesOnly()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        ISchemaCatalog schema = SchemaOf(harness);
        FieldEntry field = schema.Register("db", "m", "f", FieldType.Float64)!;
        var changed = new List<bool>();
        foreach (SchemaChange change in (SchemaChange[])[Example[3].Change, Example[2].Change, Example[2].Change, new("db", field, IsRemoval: true)])
        {
            long before = schema.Generation;
            await schema.ChangeAsync([change], None);
            changed.Add(schema.Generation != before);
        }

        Assert.That(changed, Is.EqualTo((bool[])[false, true, false, true]));
        Assert.That((schema.Read("db").FindPolicy("", null)!.Label, schema.Fields().Length), Is.EqualTo(("day", 0)));
    }

    [Test]
    public async Task Register_BeyondMaxFields_ReturnsNullAndLogsOnce()
    {
        using var log = new ListLoggerFactory();
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: new() { MaxFields = 1 }, logging: log);
        ISchemaCatalog schema = SchemaOf(harness);

        Assert.That("abca".Select(name => schema.Register("db", "m", $"{name}", FieldType.Bool) is not null), Is.EqualTo((bool[])[true, false, false, true]));
        Assert.That(schema.Register("db", "m", "a", FieldType.Text)!.Types, Has.Length.EqualTo(2));
        Assert.That(harness.Engine.Tenant(new TenantId(7)).Schema.Register("db", "m", "b", FieldType.Bool), Is.Not.Null);
        Assert.That(Problems(log).Single(), Does.Contain("MaxFields").And.Contain("the field b"));
    }

    [Test]
    public async Task Crash_BeforeEachCall_KeepsAcknowledgedFieldsStringsAndRemovals([Values] CrashSurvivors survivors)
    {
        var images = new List<(string Call, int Acknowledged, InMemoryFileSystem Disk)>();
        int acknowledged = 0;
        var disk = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk))
        {
            disk.BeforeCall = (call, path) => images.Add(($"{call} {path}", Volatile.Read(ref acknowledged), disk.Crash(survivors, images.Count)));
            TenantStore tenant = harness.Engine.Tenant(TenantId.Default);
            for (int request = 0; request < 4; request++)
            {
                FieldEntry dropped = tenant.Schema.Register("db", "dropped", $"f{request}", FieldType.Bool)!;
                tenant.Schema.Register("db", "m", $"f{request}", FieldType.Text);
                await tenant.WriteTextsAsync((TypedSamples.Status(), request, $"{request}"));
                await tenant.Schema.ChangeAsync([new SchemaChange("db", dropped, IsRemoval: true)], None);
                Interlocked.Increment(ref acknowledged);
                await (request == 1 ? harness.Engine.CompactAsync(None) : Task.CompletedTask);
            }
        }

        Assert.That(images, Has.Count.GreaterThan(30));
        foreach ((string call, int written, InMemoryFileSystem image) in TestSize.Sample(images))
        {
            await using EngineHarness harness = await EngineHarness.OpenAsync(image);
            string[] requests = [.. Enumerable.Range(0, written).Select(request => $"{request}")];
            Assert.That(harness.Engine.Tenant(TenantId.Default).ReadTexts().Select(sample => sample.Text), Is.SupersetOf(requests), call);
            Assert.That(SchemaOf(harness).Fields(), Is.SupersetOf(requests.Select(request => $"m.f{request}:Text")), call);
            Assert.That(SchemaOf(harness).Fields().Intersect(requests.Select(request => $"dropped.f{request}:Bool*")), Is.Empty, call);
            Assert.That(harness.Engine.Log.Recovered.StateLoss, Is.Null, call);
        }
    }

    [Test]
    public async Task Open_CorruptLastChange_LogsAnErrorAndKeepsACopyAndTheRest()
    {
        InMemoryFileSystem disk = await WriteTwoFieldsAsync();
        byte[] corrupt = Flip(disk.ReadAllBytes(FilePath), disk.ReadAllBytes(FilePath).AsSpan().IndexOf("second"u8));
        disk.WriteAllBytes(FilePath, corrupt);
        using var log = new ListLoggerFactory();

        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, logging: log);

        Assert.That(SchemaOf(harness).Fields(), Is.EqualTo((string[])["m.first:Text"]));
        Assert.That(log.Logger.Messages.First(entry => entry.Level == LogLevel.Error).Message, Does.Contain("SCHEMA is corrupt"));
        Assert.That(harness.Engine.Log.Recovered.Loss, Does.Contain("SCHEMA"));
        Assert.That(disk.ReadAllBytes("/data/quarantine/SCHEMA-1"), Is.EqualTo(corrupt));
        Assert.That(() => SchemaFile.Format.Check(disk.ReadAllBytes(FilePath), FilePath), Throws.Nothing);
    }

    [Test]
    public async Task Open_TornLastChange_DropsItWithAWarning()
    {
        InMemoryFileSystem disk = await WriteTwoFieldsAsync();
        disk.WriteAllBytes(FilePath, disk.ReadAllBytes(FilePath).AsSpan(..^12));
        InventoryFiles.Change(disk, "/data", inventory => inventory with { Checkpoints = inventory.Checkpoints.Clear() }); // as after release 0.3.0
        using var log = new ListLoggerFactory();

        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, logging: log);

        Assert.That(SchemaOf(harness).Fields(), Is.EqualTo((string[])["m.first:Text"]));
        Assert.That(Problems(log).Single(), Does.Contain("incomplete record"));
        Assert.That(harness.Engine.Log.Recovered.Loss, Is.Null);
    }

    [Test]
    public async Task Snapshot_HasTheFieldsOfItsSamplesAndNoRemovedDatabase()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk);
        await harness.Engine.Databases.AddAsync("db");
        await harness.Engine.Databases.AddAsync("dropped");
        await harness.Engine.Databases.RemoveAsync("dropped");
        await harness.Engine.Tenant(TenantId.Default).WriteTextsAsync((TypedSamples.Status(), 1, "ok"));
        SchemaOf(harness).Register("db", "m", "status", FieldType.Text);

        string path = await harness.Engine.SnapshotAsync(withMemory: true, None);

        await using EngineHarness snapshot = await EngineHarness.OpenAsync(disk.Crash(), folder: path);
        Assert.That((SchemaOf(snapshot).Fields().Single(), snapshot.Engine.Databases.All.Single()), Is.EqualTo(("m.status:Text", "db")));
        Assert.That(snapshot.Engine.Tenant(TenantId.Default).ReadTexts().Single().Text, Is.EqualTo("ok"));
    }

    private static ISchemaCatalog SchemaOf(EngineHarness harness) => harness.Engine.Tenant(TenantId.Default).Schema;

    private static IEnumerable<string> Problems(ListLoggerFactory log) =>
        log.Logger.Messages.Where(entry => entry.Level >= LogLevel.Warning).Select(entry => entry.Message);

    private static byte[] Flip(byte[] bytes, int offset, int bit = 0) => [.. bytes[..offset], (byte)(bytes[offset] ^ (1 << bit)), .. bytes[(offset + 1)..]];

    private static async Task<InMemoryFileSystem> WriteTwoFieldsAsync()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk);
        foreach (string field in (string[])["first", "second"])
        {
            SchemaOf(harness).Register("db", "m", field, FieldType.Text);
            await SchemaOf(harness).SaveAsync(None);
        }

        return disk;
    }
}
