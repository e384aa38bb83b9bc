using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>Golden test for the example in docs/formats/backups.md#backup: these bytes must be written, and must always remain readable.</summary>
public sealed class BackupCatalogFileTests
{
    private const string CodeFence = "```json backup\n";

    private static readonly byte[] ExampleBytes = ReadExample();

    private static byte[] Example => [.. ExampleBytes];

    private static byte[] WithLineage => System.Text.Encoding.UTF8.GetBytes(FormatDocument.Fenced("```json backup with a lineage\n"));

    [Test]
    public void Decode_DocumentedExample_RoundTrips()
    {
        BackupCatalog catalog = BackupCatalogFile.Decode(Example, "example");

        Assert.That(catalog.Name, Is.EqualTo("20261124T133540.071Z-5a1f0c8e"));
        Assert.That(
            catalog.Files.Select(file => (file.Path, file.Parts.Count)),
            Is.EqualTo(new[] { ("blocks/01JD8Z7C00ABCDEFGHJKMNPQRS/chunks.dat", 2), ("MANIFEST", 1) }));
        Assert.That(catalog.LengthBytes, Is.EqualTo(20_000_076));
        Assert.That(BackupCatalogFile.Encode(catalog), Is.EqualTo(Example));
    }

    [Test]
    public void Decode_DocumentedExampleWithSource_RoundTrips()
    {
        byte[] example = System.Text.Encoding.UTF8.GetBytes(FormatDocument.Fenced("```json backup with a source\n"));

        BackupCatalog catalog = BackupCatalogFile.Decode(example, "example");

        Assert.That((catalog.Origin!.Source, catalog.Origin.Quarantine.Single(), catalog.HasCorruption), Is.EqualTo(("7c1e90b2a4f3", "SCHEMA-1", true)));
        Assert.That(BackupCatalogFile.Encode(catalog), Is.EqualTo(example));
    }

    [Test]
    public void Decode_DocumentedExampleWithLineage_RoundTripsAlsoWithoutItsVersion([Values] bool isOfRelease050)
    {
        byte[] stored = Edit(WithLineage, text => isOfRelease050 ? text.Replace("    \"lineageVersion\": 1,\n", "", StringComparison.Ordinal) : text);

        BackupCatalog catalog = BackupCatalogFile.Decode(stored, "example");

        Assert.That(stored.SequenceEqual(WithLineage), Is.Not.EqualTo(isOfRelease050));
        Assert.That(catalog.Origin!.Point, Is.EqualTo(new LineagePoint("5be0c19d44a7f203", 907, "91d2c07e6a3b5f48", IsCopy: true)));
        Assert.That((catalog.Origin.LacksReceipt, catalog.Origin.Predecessor), Is.EqualTo((true, "20261124T133540.071Z-5a1f0c8e")));
        Assert.That(BackupCatalogFile.Encode(catalog), Is.EqualTo(WithLineage));
    }

    [Test]
    public void Decode_NewerLineageVersion_IgnoresOnlyTheLineage()
    {
        byte[] newer = Edit(WithLineage, text => text.Replace("\"lineageVersion\": 1", "\"lineageVersion\": 2", StringComparison.Ordinal));

        Assert.That(BackupCatalogFile.Decode(newer, "example").Origin is { Source: "e40d7a19c5b6", Point: null, LacksReceipt: false, Predecessor: null });
    }

    [Test]
    public void Lineage_DocumentedExample_RoundTrips()
    {
        byte[] example = System.Text.Encoding.UTF8.GetBytes(FormatDocument.Fenced("```json lineage\n"));
        var disk = new Testing.Files.InMemoryFileSystem();
        disk.CreateDirectory("/data");
        disk.WriteAllBytes("/data/LINEAGE", example);

        Lineage lineage = Lineage.TryRead(disk, "/data")!;

        Assert.That(lineage.Runs[^1], Is.EqualTo(("5be0c19d44a7f203", 812UL)));
        Assert.That(lineage.Encode(), Is.EqualTo(example));
    }

    [TestCase("MANIFEST", "../../etc/passwd")]
    [TestCase("MANIFEST", "/etc/passwd")]
    [TestCase("MANIFEST", "a//b")]
    [TestCase("20000000", "40000000")]
    [TestCase("\"formatVersion\": 1", "\"formatVersion\": \"1\"")]
    public void Decode_InvalidField_ThrowsCorruption(string found, string replacement)
    {
        byte[] changed = Edit(Example, text => text.Replace(found, replacement, StringComparison.Ordinal));
        Assert.That(() => BackupCatalogFile.Decode(changed, "example"), Throws.TypeOf<CorruptionException>());
    }

    [Test]
    public void Decode_AnyFlippedBit_ThrowsCorruption()
    {
        for (int i = 0; i < Example.Length; i++)
        {
            byte[] changed = Example;
            changed[i] ^= 1;
            Assert.That(() => BackupCatalogFile.Decode(changed, "example"), Throws.TypeOf<CorruptionException>(), $"byte {i}");
        }
    }

    [Test]
    public void Decode_NewerVersion_ThrowsVersionError()
    {
        byte[] changed = Edit(Example, text => text.Replace("\"formatVersion\": 1", "\"formatVersion\": 2", StringComparison.Ordinal));
        Assert.That(() => BackupCatalogFile.Decode(changed, "example"), Throws.TypeOf<DataFolderException>().With.Message.Contains("version 2"));
    }

    private static byte[] ReadExample()
    {
        string document = FormatDocument.Text;
        int start = document.IndexOf(CodeFence, StringComparison.Ordinal) + CodeFence.Length;
        return System.Text.Encoding.UTF8.GetBytes(document[start..document.IndexOf("```", start, StringComparison.Ordinal)]);
    }

    // Edits an example and recomputes its checksum.
    private static byte[] Edit(byte[] example, Func<string, string> change)
    {
        string text = System.Text.Encoding.UTF8.GetString(example);
        string members = change(text[..text.LastIndexOf(',')]);
        uint crc = Castagnoli.Compute(System.Text.Encoding.UTF8.GetBytes(members));
        return System.Text.Encoding.UTF8.GetBytes($"{members},\n  \"checksum\": \"{crc:x8}\"\n}}\n");
    }
}
