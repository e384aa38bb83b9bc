IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(args);

IResourceBuilder<TsdbResource> metrics = builder.AddTsdb("metrics");
builder.AddDotnetProject("shop", "../Shop/Shop.csproj").WithHttpEndpoint().WithReference(metrics).WaitFor(metrics);

builder.Build().Run();
