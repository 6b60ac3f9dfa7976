INSERT INTO config_info (data_id, group_id, content) VALUES ('phone.yaml', 'G', E'phone: ^1\\d{10}$');
INSERT INTO config_info (data_id, group_id, content) VALUES ('path', 'G', E'C:\\new\\table\\');
INSERT INTO config_info (data_id, group_id, content) VALUES ('lines', 'G', E'a: 1
b:	"it''s" # 名
-- c /* $$ `
\\.
\\N
');
INSERT INTO config_info (data_id, group_id, content) VALUES ('plain', 'G', '1');
