using Tsdb.Model.Metadata;
using Tsdb.Storage.Metadata;
using Tsdb.Storage.Postings;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Tests.Metadata;

public sealed class MetadataStoreTests
{
    private static readonly MetricMetadata Up = new("up", MetricType.Gauge, "Whether it is up.", "");

    [Test]
    public void Set_KnownMetadata_AllocatesNothing()
    {
        var store = new MetadataStore(new StateLog());
        Set(store, Up);
        byte[] help = Utf8(Up.Help);
        store.Set("up"u8, MetricType.Gauge, help, []);
        long before = GC.GetAllocatedBytesForCurrentThread();
        store.Set("up"u8, MetricType.Gauge, help, []);
        Assert.That(GC.GetAllocatedBytesForCurrentThread(), Is.EqualTo(before));
    }

    [Test]
    public void Set_Invalid_IsIgnored()
    {
        var store = new MetadataStore(new StateLog());
        store.Set([], MetricType.Gauge, [], []);
        store.Set([0xFF], MetricType.Gauge, [], []);
        store.Set("help"u8, MetricType.Gauge, [0xFF], []);
        store.Set("unit"u8, MetricType.Gauge, [], [0xFF]);
        store.Set(new byte[MetadataStore.MaxFamilyBytes + 1], MetricType.Gauge, [], []);
        Assert.That(store.List(SeriesNamespace.Default), Is.Empty);
    }

    [Test]
    public void Set_LongHelp_IsCutBetweenCharacters()
    {
        var store = new MetadataStore(new StateLog());
        Set(store, Up with { Help = "a" + new string('ü', MetadataStore.MaxTextBytes) });
        Assert.That(store.List(SeriesNamespace.Default)[0].Help, Is.EqualTo("a" + new string('ü', (MetadataStore.MaxTextBytes - 2) / 2)));
    }

    [Test]
    public void Set_TooManyFamilies_StopsAtTheMemoryLimit()
    {
        var store = new MetadataStore(new StateLog());
        string help = new('x', MetadataStore.MaxTextBytes);
        for (int i = 0; i < 10_000; i++)
        {
            Set(store, new MetricMetadata($"family_{i}", MetricType.Gauge, help, ""));
        }

        Set(store, new MetricMetadata("family_0", MetricType.Counter, "short", ""));

        IReadOnlyList<MetricMetadata> all = store.List(SeriesNamespace.Default);
        Assert.That(all, Has.Count.InRange(7_000, 8_200), "32 MiB");
        Assert.That(all.Single(metadata => metadata.Family == "family_0").Help, Is.EqualTo("short"), "existing families can still be updated");
    }

    private static void Set(MetadataStore store, MetricMetadata metadata) =>
        store.Set(Utf8(metadata.Family), metadata.Type, Utf8(metadata.Help), Utf8(metadata.Unit));

    private static byte[] Utf8(string text) => System.Text.Encoding.UTF8.GetBytes(text);
}
