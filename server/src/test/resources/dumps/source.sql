CREATE TABLE config_info (id bigserial PRIMARY KEY, data_id varchar(255) NOT NULL, group_id varchar(255), content text NOT NULL, md5 varchar(32), gmt_create timestamp NOT NULL DEFAULT '2026-01-01', gmt_modified timestamp NOT NULL DEFAULT '2026-01-01', src_user text, src_ip varchar(20), app_name varchar(128), tenant_id varchar(128) DEFAULT '', c_desc varchar(256), c_use varchar(64), effect varchar(64), type varchar(64), c_schema text, encrypted_data_key text NOT NULL DEFAULT '');
COMMENT ON TABLE config_info IS 'it''s C:\';
CREATE TABLE his_config_info (id bigint, content text);
CREATE TABLE tenant_info (id bigint, tenant_id text, tenant_name text);
CREATE TABLE config_info_beta (id bigint);
CREATE FUNCTION forget() RETURNS void LANGUAGE plpgsql AS $f$ BEGIN DELETE FROM config_info; -- it's gone
END $f$;
INSERT INTO config_info (data_id, group_id, content, c_desc) VALUES
('phone.yaml','G','phone: ^1\d{10}$', '订单'),
('path','G','C:\new\table\', NULL),
('lines','G',E'a: 1\r\nb:\t"it''s" # 名\n-- c /* $$ `\n\\.\n\\N\n', NULL),
('plain','G','1', '');
UPDATE config_info SET md5 = md5(content);
INSERT INTO his_config_info VALUES (1, E'it''s\nINSERT INTO config_info VALUES (0);\\');
INSERT INTO tenant_info VALUES (1, 'f3a1', 'prod');
